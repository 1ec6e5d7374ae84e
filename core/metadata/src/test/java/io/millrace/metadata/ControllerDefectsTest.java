package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.runtime.real.RealWorld;
import java.nio.file.Path;
import java.util.AbstractMap.SimpleEntry;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.controller.Controller;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Requests that make Kafka's controller resign. They bypass the checks of the API handlers.
final class ControllerDefectsTest {

  @TempDir Path directory;

  @Test
  @KafkaDefect
  void resignsOverABatchAbove8MiB() throws Exception {
    Map<String, Map.Entry<OpType, String>> changes = new TreeMap<>();
    for (int i = 0; i < 300; i++) {
      changes.put("plugin.option." + i, Map.entry(OpType.SET, "v".repeat(30_000)));
    }

    assertResigns(new ConfigResource(ConfigResource.Type.BROKER, ""), changes);
  }

  @Test
  @KafkaDefect
  void resignsOverAnUnknownOperation() throws Exception {
    assertResigns(
        new ConfigResource(ConfigResource.Type.TOPIC, "orders"),
        Map.of("retention.ms", new SimpleEntry<>(OpType.forId((byte) 99), "1")));
  }

  private void assertResigns(
      ConfigResource resource, Map<String, Map.Entry<OpType, String>> changes) throws Exception {
    try (RealWorld world = RealWorld.builder().build();
        TestNode node = TestNode.open(world, directory).start().awaitUnfenced()) {
      node.createTopic("orders", 1).get(10, TimeUnit.SECONDS);
      Controller controller = node.quorum().controller();
      int epoch = controller.curClaimEpoch();

      var response =
          controller.incrementalAlterConfigs(
              TestNode.context(), Map.of(resource, changes), false, false);

      assertThatThrownBy(() -> response.get(10, TimeUnit.SECONDS))
          .isInstanceOf(ExecutionException.class);
      assertThat(controller.curClaimEpoch()).isNotEqualTo(epoch);
    }
  }
}

package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.NodeConfig;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.spi.FeatureInstance;
import io.millrace.spi.management.OperationRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FeatureLifecycleTest {

  private final Set<String> calls = new CopyOnWriteArraySet<>();

  private final class Recorder implements FeatureInstance {
    @Override
    public void registerHandlers(ApiTable.Builder apis) {
      calls.add("handlers");
    }

    @Override
    public void registerOperations(OperationRegistry registry) {
      calls.add("operations");
    }

    @Override
    public List<MetricSource> metrics() {
      calls.add("metrics");
      return List.of();
    }

    @Override
    public void start() {
      calls.add("start");
    }

    @Override
    public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
      calls.add("image");
    }

    @Override
    public void stop() {
      calls.add("stop");
    }

    @Override
    public void close() {
      calls.add("close");
    }
  }

  @Test
  void aFeatureRegistersBeforeItStartsAndSeesMetadataBeforeClientsAreServed(@TempDir Path data)
      throws Exception {
    NodeConfig config =
        NodeConfig.parse(
            Map.of(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "log.dirs",
                data.toString()));

    try (Node node = Node.start(config, FormatOptions.NONE, List.of(new Recorder()))) {
      assertThat(node.awaitReady()).isTrue();
      assertThat(calls).containsExactly("handlers", "metrics", "operations", "start", "image");
    }

    assertThat(calls).endsWith("stop", "close");
  }
}

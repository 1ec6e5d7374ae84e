package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.millrace.config.NodeConfig;
import io.millrace.server.FormatOptions;
import io.millrace.server.Node;
import io.millrace.spi.FeatureInstance;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// Starts whole nodes in this process, each a cluster of its own.
public final class TestNodes {

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private TestNodes() {}

  /// Returns when the node serves.
  public static Node start(Path dir, Map<String, String> settings, List<FeatureInstance> extensions)
      throws Exception {
    Map<String, String> all =
        new HashMap<>(
            Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "controller.listener.names", "CONTROLLER",
                "log.dirs", dir.toString(),
                "offsets.topic.num.partitions", "1"));
    all.putAll(settings);
    FormatOptions format =
        new FormatOptions(new Uuid(17, 1).toString(), null, false, Map.of(), null);
    Node node = Node.start(NodeConfig.parse(all), format, extensions);
    boolean serves =
        assertTimeoutPreemptively(PATIENCE, () -> node.awaitReady(), "the node does not start");
    assertThat(serves).isTrue();
    return node;
  }
}

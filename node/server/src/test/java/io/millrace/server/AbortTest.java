package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An aborted node leaves its directory as a killed process does.
final class AbortTest {

  @TempDir Path data;

  @Test
  void theNextStartInThisProcessRecovers()
      throws InvalidConfiguration, NodeStartException, InterruptedException {
    Path marker = data.resolve(".kafka_cleanshutdown");
    try (Node node = Node.start(config(), FormatOptions.NONE)) {
      assertThat(node.awaitReady()).isTrue();
      node.abort();
      assertThat(node.awaitEnd()).isNull();
    }
    assertThat(marker).doesNotExist();

    try (Node node = Node.start(config(), FormatOptions.NONE)) {
      assertThat(node.awaitReady()).isTrue();
    }
    assertThat(marker).exists();
  }

  private NodeConfig config() throws InvalidConfiguration {
    Map<String, String> properties =
        Map.of(
            "process.roles", "broker,controller",
            "node.id", "1",
            "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            "controller.listener.names", "CONTROLLER",
            "log.dirs", data.toString());
    return NodeConfig.parse(properties, Map.of(), _ -> OptionalInt.empty());
  }
}

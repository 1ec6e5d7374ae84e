package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node whose port belongs to another program says so and leaves nothing behind.
final class TakenPortTest {

  @TempDir Path data;

  @Test
  void aNodeStartsOnceTheMetricsPortIsFree()
      throws IOException, InvalidConfiguration, NodeStartException, InterruptedException {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      NodeConfig taken = config(other.getLocalPort());
      assertThatThrownBy(() -> Node.start(taken, FormatOptions.NONE))
          .isInstanceOf(NodeStartException.class)
          .hasMessageContaining("cannot serve metrics")
          .hasMessageContaining(String.valueOf(other.getLocalPort()));
    }
    try (Node node = Node.start(config(0), FormatOptions.NONE)) {
      assertThat(node.awaitReady()).isTrue();
      assertThat(node.metricsPort()).isPositive();
    }
  }

  private NodeConfig config(int metricsPort) throws InvalidConfiguration {
    Map<String, String> properties = new HashMap<>();
    properties.put("process.roles", "broker,controller");
    properties.put("node.id", "1");
    properties.put("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
    properties.put("controller.listener.names", "CONTROLLER");
    properties.put("log.dirs", data.toString());
    properties.put("metrics.listener", "127.0.0.1:" + metricsPort);
    return NodeConfig.parse(properties, Map.of(), _ -> OptionalInt.empty());
  }
}

package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.runtime.real.RealWorld;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node whose port belongs to another program says so and leaves nothing behind.
final class TakenPortTest {

  @TempDir Path data;

  @Test
  void aNodeStartsOnceTheMetricsPortIsFree()
      throws IOException, InvalidConfiguration, NodeStartException, InterruptedException {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      NodeConfig taken = config(0, other.getLocalPort());
      assertThatThrownBy(() -> Node.start(taken, FormatOptions.NONE))
          .isInstanceOf(NodeStartException.class)
          .hasMessageContaining("cannot serve metrics")
          .hasMessageContaining(String.valueOf(other.getLocalPort()));
    }
    try (Node node = Node.start(config(0, 0), FormatOptions.NONE)) {
      assertThat(node.awaitReady()).isTrue();
      assertThat(node.metricsPort()).isPositive();
    }
  }

  @Test
  void aClientPortInUseFailsTheStartAtOnce() throws Exception {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      NodeConfig taken = config(other.getLocalPort(), 0);
      assertThatThrownBy(() -> Node.start(taken, FormatOptions.NONE))
          .isInstanceOf(NodeStartException.class)
          .hasMessageContaining("Listener PLAINTEXT cannot listen");
    }
  }

  @Test
  void aNodeStopsIfItsClientPortIsTakenDuringTheStart() throws Exception {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      port = free.getLocalPort();
    }
    var fault = new CompletableFuture<Throwable>();
    RealWorld world = RealWorld.builder().loops(1).build();
    var node =
        new NodeAssembly(
            world, config(port, 0), FormatOptions.NONE, "localhost", (_, e) -> fault.complete(e));
    node.open(() -> fault.complete(new AssertionError("the node serves")));
    try (world;
        var _ = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
      node.begin();
      assertThat(fault.get(1, TimeUnit.MINUTES))
          .hasMessageContaining("Listener PLAINTEXT cannot listen");
    }
    node.abandon();
  }

  private NodeConfig config(int clientPort, int metricsPort) throws InvalidConfiguration {
    Map<String, String> properties = new HashMap<>();
    properties.put("process.roles", "broker,controller");
    properties.put("node.id", "1");
    properties.put(
        "listeners", "PLAINTEXT://127.0.0.1:" + clientPort + ",CONTROLLER://127.0.0.1:0");
    properties.put("controller.listener.names", "CONTROLLER");
    properties.put("log.dirs", data.toString());
    properties.put("metrics.listener", "127.0.0.1:" + metricsPort);
    return NodeConfig.parse(properties, Map.of(), _ -> OptionalInt.empty());
  }
}

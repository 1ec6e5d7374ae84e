package io.millrace.acceptance.harness;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/// Builds a cluster of [NodeProcess]es. Add the nodes first: the other methods apply to all nodes
/// added so far. Closing it kills them and deletes their directory.
public final class TestCluster implements AutoCloseable {

  private final Path directory = Suite.scratchDirectory("cluster");
  private final String clusterId = Uuid.randomUuid().toString();
  private final Map<Integer, NodeProcess> nodes = new TreeMap<>();

  /// Nodes with both roles and the ids 1 to `size`. The last listener is the controller's.
  public static TestCluster combined(int size, String... listeners) {
    var cluster = new TestCluster();
    for (int id = 1; id <= size; id++) {
      cluster.add(id).listeners(listeners);
    }
    return cluster.with(
        "controller.listener.names=" + listeners[listeners.length - 1].split(":")[0]);
  }

  public NodeProcess add(int id) {
    var node = new NodeProcess(directory.resolve("node-" + id));
    nodes.put(id, node);
    return node.with("node.id", id).formatWith("--cluster-id", clusterId);
  }

  /// Adds the lines of a properties file.
  public TestCluster with(String lines) {
    nodes().forEach(node -> node.with(lines));
    return this;
  }

  /// Lists the controllers in `controller.quorum.voters`.
  public TestCluster staticQuorum(String listener) {
    return with(
        "controller.quorum.voters="
            + join("controller", it -> it.id() + "@" + it.address(listener)));
  }

  /// Formats the nodes with the controllers in their metadata log (KIP-853).
  public TestCluster dynamicQuorum(String listener) {
    String voters =
        join("controller", it -> it.id() + "@" + it.address(listener) + ":" + Uuid.randomUuid());
    nodes().forEach(node -> node.formatWith("--initial-controllers", voters));
    return with(
        "controller.quorum.bootstrap.servers=" + join("controller", it -> it.address(listener)));
  }

  /// Starts all nodes with these options of `millrace start`, and does not wait.
  public TestCluster start(String... options) {
    nodes().forEach(node -> node.start(options));
    return this;
  }

  public void awaitReady() {
    nodes().forEach(NodeProcess::awaitReady);
  }

  /// The brokers' addresses.
  public String bootstrap(String listener) {
    return join("broker", node -> node.address(listener));
  }

  private String join(String role, Function<NodeProcess, String> format) {
    return nodes().stream()
        .filter(node -> node.setting("process.roles").contains(role))
        .map(format)
        .collect(Collectors.joining(","));
  }

  public NodeProcess node(int id) {
    return Clients.at(nodes, id);
  }

  public List<NodeProcess> nodes() {
    return List.copyOf(nodes.values());
  }

  public Path directory() {
    return directory;
  }

  @Override
  public void close() {
    nodes().forEach(NodeProcess::close);
    Suite.delete(directory);
  }
}

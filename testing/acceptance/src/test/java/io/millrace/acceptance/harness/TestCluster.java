package io.millrace.acceptance.harness;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Builds a cluster of [NodeProcess]es. Add the nodes first: the other methods apply to all nodes
/// added so far. Closing it kills them and deletes their directory.
public final class TestCluster implements Endpoint, AutoCloseable {

  private final Path directory = Suite.scratchDirectory("cluster");
  private final String clusterId = Uuid.randomUuid().toString();
  private final Map<Integer, NodeProcess> nodes = new TreeMap<>();
  private @Nullable Clients clients;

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
    return add(id, new NodeProcess(directory.resolve("node-" + id)))
        .startedWith("--cluster-id", clusterId);
  }

  /// Adds a node that gets no cluster id, because it is formatted or alone.
  public NodeProcess add(int id, NodeProcess node) {
    nodes.put(id, node);
    return node.with("node.id", id);
  }

  public TestCluster with(String key, Object value) {
    nodes().forEach(node -> node.with(key, value));
    return this;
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

  public TestCluster start(Software software) {
    nodes().forEach(node -> node.start(software));
    return this;
  }

  /// Starts all nodes, which must be brokers, and waits until each of them sees all.
  public TestCluster serve() {
    start().nodes().forEach(node -> node.awaitBrokers(nodes.size()));
    return this;
  }

  public void kill() {
    nodes().forEach(NodeProcess::kill);
  }

  /// Chooses the listener and the credentials of [#clients].
  public TestCluster connect(String listener, Map<String, Object> security) {
    clients = new Clients(bootstrap(listener), security);
    return this;
  }

  /// Those of the first node, unless [#connect] was called.
  @Override
  public Clients clients() {
    return clients == null ? nodes().getFirst().clients() : clients;
  }

  public List<Path> logDirs() {
    return nodes().stream().flatMap(node -> node.logDirs().stream()).toList();
  }

  public void awaitReady() {
    nodes().forEach(NodeProcess::awaitReady);
  }

  /// The brokers' addresses.
  public String bootstrap(String listener) {
    return join("broker", node -> node.address(listener));
  }

  private String join(String role, Function<NodeProcess, String> format) {
    return nodes(role).stream().map(format).collect(Collectors.joining(","));
  }

  /// @param role `broker` or `controller`
  public List<NodeProcess> nodes(String role) {
    return nodes().stream().filter(node -> node.setting("process.roles").contains(role)).toList();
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
    if (clients != null) {
      clients.close();
    }
    nodes().forEach(NodeProcess::close);
    Suite.delete(directory);
  }
}

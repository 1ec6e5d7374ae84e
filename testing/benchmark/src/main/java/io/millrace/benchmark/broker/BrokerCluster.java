package io.millrace.benchmark.broker;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;

/// Several nodes of one make, processes of this machine; node i is the one with `node.id` i. Used
/// by one thread.
public final class BrokerCluster implements AutoCloseable {
  private final List<BrokerUnderTest> nodes;
  private final Map<String, Object> clientSecurity;

  BrokerCluster(List<BrokerUnderTest> nodes) {
    this(nodes, Map.of());
  }

  private BrokerCluster(List<BrokerUnderTest> nodes, Map<String, Object> clientSecurity) {
    this.nodes = List.copyOf(nodes);
    this.clientSecurity = clientSecurity;
  }

  BrokerCluster withClientSecurity(Map<String, Object> settings) {
    return new BrokerCluster(nodes, settings);
  }

  /// A new, mutable map of the settings that a Java client needs to connect.
  public Map<String, Object> clientSettings() {
    Map<String, Object> settings = new HashMap<>(clientSecurity);
    settings.put("bootstrap.servers", bootstrap());
    settings.put("enable.metrics.push", "false");
    return settings;
  }

  /// Makes the nodes size their thread pools for this many cores, from their next start.
  public void setApparentCores(int cores) {
    nodes.forEach(node ->
        node.addEnvironment(Map.of("JDK_JAVA_OPTIONS", "-XX:ActiveProcessorCount=" + cores)));
  }

  /// Waits until the previous run's topics are deleted and its data is written back.
  public void settle() throws IOException {
    for (BrokerUnderTest node : nodes) {
      node.settle();
    }
  }

  /// Waits until deleted partitions are gone from the disk.
  public void awaitDeletions() throws IOException {
    for (BrokerUnderTest node : nodes) {
      node.awaitDeletions();
    }
  }

  /// Frees the disk space of a closed cluster.
  public void deleteData() throws IOException {
    for (BrokerUnderTest node : nodes) {
      Utils.delete(node.logDirectory().toFile());
    }
  }

  /// Begins all nodes; returns at once.
  public void begin() throws IOException {
    for (BrokerUnderTest node : nodes) {
      node.begin();
    }
  }

  /// Stops a node with SIGTERM, waits for its exit and starts it; returns before it serves.
  public void restart(int id) throws IOException {
    node(id).stop();
    node(id).begin();
  }

  public int size() {
    return nodes.size();
  }

  public BrokerUnderTest node(int id) {
    return nodes.get(id - 1);
  }

  /// Process ids of the nodes that run.
  public List<Long> pids() {
    return nodes.stream().filter(BrokerUnderTest::isRunning).map(BrokerUnderTest::pid).toList();
  }

  /// As clients take it.
  public String bootstrap() {
    return nodes.stream()
        .map(node -> "127.0.0.1:" + node.address().getPort())
        .collect(Collectors.joining(","));
  }

  /// A figure is worth nothing where a node met bugs while it was measured.
  public void requireSound() throws IOException {
    for (BrokerUnderTest node : nodes) {
      long faults = node.faults();
      if (faults > 0) {
        throw new IOException(
            faults
                + " requests met a bug in "
                + node.name()
                + "; its output ends:\n"
                + node.tail());
      }
    }
  }

  /// Ends all nodes together with SIGTERM and waits for them.
  public void stop() throws IOException {
    BrokerUnderTest.stopAll(nodes);
  }

  /// Ends all nodes together with SIGKILL.
  public void kill() {
    nodes.forEach(BrokerUnderTest::kill);
  }

  /// Ends all nodes at once with SIGKILL: what they hold is no longer needed.
  @Override
  public void close() throws IOException {
    kill();
    for (BrokerUnderTest node : nodes) {
      node.close();
    }
  }
}

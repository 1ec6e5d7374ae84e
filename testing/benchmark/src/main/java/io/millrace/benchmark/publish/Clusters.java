package io.millrace.benchmark.publish;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.Scale;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A cluster for each broker, which starts at its first use. All of them run side by side.
final class Clusters implements AutoCloseable {
  private final Nodes nodes;
  private final Map<String, BrokerCluster> running = new HashMap<>();

  Clusters(Nodes nodes) {
    this.nodes = nodes;
  }

  BrokerCluster of(BrokerUnderTest broker) throws IOException {
    if (running.get(broker.name()) instanceof BrokerCluster cluster) {
      return cluster;
    }
    try (var trial = new Trial("cluster", broker, Scale.FULL)) {
      BrokerCluster cluster = nodes.form(trial);
      running.put(broker.name(), cluster);
      cluster.begin();
      trial.use(cluster);
      trial.admin().awaitNodes(cluster.size());
      return cluster;
    }
  }

  /// Waits until deleted topics are gone and all data is written back, whichever broker had them.
  void settle() throws IOException {
    for (BrokerCluster cluster : running.values()) {
      cluster.awaitDeletions();
    }
    for (BrokerCluster cluster : running.values().stream().limit(1).toList()) {
      cluster.node(1).settle(); // They share a file system.
    }
  }

  List<Long> pidsExcept(String broker) {
    return running.entrySet().stream()
        .filter(it -> !it.getKey().equals(broker))
        .flatMap(it -> it.getValue().pids().stream())
        .toList();
  }

  void discard(String broker) throws IOException {
    if (running.remove(broker) instanceof BrokerCluster cluster) {
      cluster.close();
      cluster.deleteData();
    }
  }

  @Override
  public void close() throws IOException {
    for (String broker : List.copyOf(running.keySet())) {
      discard(broker);
    }
  }
}

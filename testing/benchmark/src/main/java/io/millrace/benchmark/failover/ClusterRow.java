package io.millrace.benchmark.failover;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// A row that keeps a cluster of three nodes from run to run, and is left out of the table of one
/// node: what a blow to one of its nodes costs, or what replication does.
public abstract class ClusterRow implements Row {
  public static final int NODES = 3;

  private final Map<BrokerUnderTest, BrokerCluster> clusters = new ConcurrentHashMap<>();

  /// Ends the broker itself and begins a cluster of its make in its place.
  @Override
  public void prepare(Trial trial) throws IOException {
    trial.broker().stop();
    BrokerCluster cluster = form(trial.broker(), trial.row());
    clusters.put(trial.broker(), cluster);
    if (cluster.pids().isEmpty()) {
      cluster.begin();
    }
  }

  /// A cluster of the broker's make. [#prepare] starts it unless it is running.
  protected BrokerCluster form(BrokerUnderTest make, String name) throws IOException {
    return make.cluster(name, NODES);
  }

  protected final BrokerCluster cluster(Trial trial) {
    return prepared(clusters, trial);
  }

  /// Begins to measure a broker's cluster. Another build's cluster may run beside it.
  protected final ClusterMeter meter(BrokerCluster cluster) {
    return ClusterMeter.start(cluster.pids(), allPids());
  }

  /// The same without attaching to the JVMs, which takes about a second.
  protected final ClusterMeter meterWithoutAllocation(BrokerCluster cluster) {
    return ClusterMeter.withoutAllocation(cluster.pids(), allPids());
  }

  private List<Long> allPids() {
    return clusters.values().stream().flatMap(each -> each.pids().stream()).toList();
  }

  /// What a row keeps for a broker since [#prepare].
  protected static <T> T prepared(Map<BrokerUnderTest, T> kept, Trial trial) {
    T found = kept.get(trial.broker());
    if (found == null) {
      throw new IllegalStateException("not prepared");
    }
    return found;
  }

  @Override
  public void finish(Trial trial) throws IOException {
    BrokerCluster cluster = clusters.remove(trial.broker());
    if (cluster != null) {
      release(cluster, trial.row());
    }
  }

  /// Called when the row no longer needs a cluster from [#form].
  protected void release(BrokerCluster cluster, String name) throws IOException {
    try (cluster) {
      cluster.requireSound();
    }
    cluster.deleteData();
  }
}

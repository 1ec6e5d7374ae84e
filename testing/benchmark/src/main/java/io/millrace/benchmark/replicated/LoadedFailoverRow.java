package io.millrace.benchmark.replicated;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.failover.ClusterRow;
import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.OtherWork;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A broker dies while a producer sends as fast as the brokers take it. Followers then have what
/// the new leader lacks, and cut segments that are full of what no device has yet.
public final class LoadedFailoverRow extends ClusterRow {
  private static final double SECONDS = 10;

  /// How long the load runs before the blow.
  private static final double BEFORE_SECONDS = 6;

  @Override
  public Measurement run(Trial trial) throws IOException {
    BrokerCluster cluster = cluster(trial);
    String topic = trial.row() + "-" + trial.number();
    try (Topology topology = new Topology(cluster.bootstrap(), topic)) {
      topology.awaitNodes(NODES);
      topology.createTopic(ReplicatedRow.replicas());
      ReplicatedRow.awaitWhole(topology);
      BrokerUnderTest victim = cluster.node(topology.activeController() % NODES + 1);
      Measurement measured = run(cluster, topic, victim);
      victim.start();
      ReplicatedRow.awaitWhole(topology);
      topology.deleteTopic();
      return measured;
    }
  }

  private static Measurement run(BrokerCluster cluster, String topic, BrokerUnderTest victim) {
    Ledger acknowledged = new Ledger(ReplicatedRow.PARTITIONS);
    Ledger read = new Ledger(ReplicatedRow.PARTITIONS);
    OtherWork otherWork = OtherWork.since(cluster.pids());
    try (Flow flow = new Flow(cluster.bootstrap(), topic, acknowledged, 5)) {
      long[] before = new long[1];
      var kill =
          CompletableFuture.runAsync(
              () -> {
                Waits.sleepSeconds(BEFORE_SECONDS / 2);
                flow.gaps().takeMs();
                Waits.sleepSeconds(BEFORE_SECONDS / 2);
                before[0] = flow.gaps().takeMs();
                victim.kill();
              },
              Thread.ofPlatform().daemon().name("kill")::start);
      long records = flow.pour(SECONDS, Long.MAX_VALUE);
      Waits.await(kill, "the broker was not killed");
      double gap = flow.gaps().takeMs();
      double foreign = otherWork.share(cluster.pids());
      ReplicatedRow.readBack(cluster, topic, acknowledged, read);
      return new Measurement(
          Map.of(
              Metric.GAP_P50_MS, gap,
              Metric.GAP_P99_MS, gap,
              Metric.GAP_MAX_MS, gap),
          foreign,
          "%.0f ms, before the blow %d ms; %,d records, all read back"
              .formatted(gap, before[0], records));
    }
  }
}

package io.millrace.benchmark.replicated;

import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.failover.ClusterRow;
import io.millrace.benchmark.failover.Topology;
import io.millrace.benchmark.load.ClosedLoop;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.load.ProduceTraffic;
import io.millrace.benchmark.proc.ClusterMeter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.row.ProduceRow;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Link;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// Many producers of single records with `acks=all` on three nodes, each with a partition of its
/// own. With and without a sync on every replica, so that the two rows show what syncing costs.
public final class SmallBatchesRow extends ClusterRow {

  private static final int PRODUCERS = 64;
  private static final Payload PAYLOAD = Payload.random(100, 1);

  private final boolean durable;

  public SmallBatchesRow(boolean durable) {
    this.durable = durable;
  }

  @Override
  public Measurement run(Trial trial) throws IOException {
    BrokerCluster cluster = cluster(trial);
    cluster.settle();
    String name = trial.row() + "-" + trial.number();
    try (Topology topology = new Topology(cluster.bootstrap(), name)) {
      topology.awaitNodes(NODES);
      topology.createTopic(ReplicatedRow.replicas(PRODUCERS), durable ? Topic.DURABLE : Map.of());
      ReplicatedRow.awaitWhole(topology);
      Ledger acknowledged = new Ledger(PRODUCERS);
      try (Flow first = new Flow(cluster.bootstrap(), name, acknowledged, 0)) {
        // Kafka's producer tries again until every leader serves.
        first.drip(1, PRODUCERS);
      }
      Outcome outcome;
      Usage usage;
      try (ClosedLoop loop = producers(cluster, topology.topicId(), acknowledged)) {
        loop.run(Limit.seconds(trial.scale().warmSeconds()));
        ClusterMeter meter = meter(cluster);
        outcome = loop.run(Limit.seconds(trial.scale().seconds()));
        usage = meter.stop();
      }
      Ledger read = new Ledger(PRODUCERS);
      ReplicatedRow.readBack(cluster, name, acknowledged, read);
      topology.deleteTopic();
      return new Measurement(
          ProduceRow.values(PAYLOAD, outcome, usage), usage.foreign(), ReplicatedRow.checked(read));
    }
  }

  private static ClosedLoop producers(BrokerCluster cluster, Uuid topicId, Ledger acknowledged) {
    List<ProduceTraffic> traffic = new ArrayList<>();
    ArrayDeque<InetSocketAddress> leaders = new ArrayDeque<>();
    ReplicatedRow.replicas(PRODUCERS)
        .forEach((partition, replicas) -> {
          traffic.add(ProduceTraffic.replicated(topicId, PAYLOAD, partition, acknowledged));
          leaders.add(cluster.node(replicas.getFirst()).address());
        });
    return new ClosedLoop(
        () -> Link.plain(leaders.remove()), traffic, 1, ProduceTraffic.RECEIVE_BYTES);
  }
}

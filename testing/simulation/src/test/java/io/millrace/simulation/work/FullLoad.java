package io.millrace.simulation.work;

import io.millrace.log.journal.JournalSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.metadata.placement.ClusterDescriber;
import org.apache.kafka.metadata.placement.PartitionAssignment;
import org.apache.kafka.metadata.placement.PlacementSpec;
import org.apache.kafka.metadata.placement.StripedReplicaPlacer;
import org.apache.kafka.metadata.placement.UsableBroker;

/// The work per record at a million records a second, from 5,000 producers to 5,000 consumers in
/// two groups. Each request has one record, for a random partition. The arguments are the number of
/// nodes, and optionally [#STRIPED].
///
/// Two shortcuts keep the state small. The producers use 5,000 connections in turn, and not one for
/// each broker; a connection still has one request at a time. And the measured records repeat the
/// producers and partitions of the warm-up, so that no other producer state is needed.
final class FullLoad {

  /// Selects Kafka's placement of replicas.
  static final String STRIPED = "striped";

  private static final int CLIENTS = 5_000;
  private static final int PARTITIONS = CLIENTS / 2;
  private static final int RECORDS = 10_000;
  private static final long MEAN_INTERVAL_NANOS = 1_000;
  private static final long ONE_WAY_NANOS = 250_000;
  private static final int LOOPS = 16;

  /// Of all nodes. The simulator's usual journal would be full at once.
  private static final int JOURNAL_BYTES = 256 << 20;

  private FullLoad() {}

  static void run(List<String> arguments) {
    int nodes = Integer.parseInt(arguments.getFirst());
    var settings = Map.of(JournalSettings.BYTES, Integer.toString(JOURNAL_BYTES / nodes));
    MeteredCluster cluster = new MeteredCluster(nodes, LOOPS, ONE_WAY_NANOS, settings);
    List<TopicIdPartition> partitions =
        arguments.contains(STRIPED)
            ? cluster.create("events", striped(nodes))
            : cluster.create(
                new CreatableTopic()
                    .setName("events")
                    .setNumPartitions(PARTITIONS)
                    .setReplicationFactor((short) 3));
    int[] leaders = partitions.stream().mapToInt(cluster::leader).toArray();
    List<Producer> producers = new ArrayList<>();
    Map<Integer, ArrayDeque<Client>> connections = new HashMap<>();
    for (int i = 0; i < CLIENTS; i++) {
      int leader = leaders[i % PARTITIONS];
      new Reader(cluster, cluster.connect(leader), List.of(partitions.get(i % PARTITIONS)));
      producers.add(new Producer(cluster, i));
      connections.computeIfAbsent(leader, _ -> new ArrayDeque<>()).add(cluster.connect(leader));
    }
    cluster.drain();

    Runnable load =
        () -> {
          Random random = new Random(1);
          for (int i = 0; i < RECORDS; i++) {
            int partition = random.nextInt(PARTITIONS);
            ArrayDeque<Client> inTurn = connections.get(leaders[partition]);
            inTurn.add(inTurn.remove());
            producers.get(i % CLIENTS).send(inTurn.getLast(), List.of(partitions.get(partition)));
            cluster.runFor((long) (MEAN_INTERVAL_NANOS * random.nextExponential()));
          }
          cluster.drain();
        };
    load.run();
    new Samples("full", RECORDS).take(1, load).print();
  }

  private static List<List<Integer>> striped(int nodes) {
    ClusterDescriber brokers =
        new ClusterDescriber() {
          @Override
          public Iterator<UsableBroker> usableBrokers() {
            return IntStream.rangeClosed(1, nodes)
                .mapToObj(id -> new UsableBroker(id, Optional.of(MeteredCluster.rack(id)), false))
                .iterator();
          }

          @Override
          public Uuid defaultDir(int broker) {
            return Uuid.ONE_UUID;
          }
        };
    return new StripedReplicaPlacer(new Random(1))
        .place(new PlacementSpec(0, PARTITIONS, (short) 3), brokers).assignments().stream()
            .map(PartitionAssignment::replicas)
            .toList();
  }
}

package io.millrace.metadata.placement;

import io.millrace.metadata.config.Rack;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.apache.kafka.metadata.placement.ClusterDescriber;
import org.apache.kafka.metadata.placement.PartitionAssignment;
import org.apache.kafka.metadata.placement.PlacementSpec;
import org.apache.kafka.metadata.placement.ReplicaPlacer;
import org.apache.kafka.metadata.placement.StripedReplicaPlacer;
import org.apache.kafka.metadata.placement.TopicAssignment;
import org.apache.kafka.metadata.placement.UsableBroker;
import org.jspecify.annotations.Nullable;

/// Places new partitions evenly over regions, then over the zones of each region. Clusters with
/// plain racks get Kafka's placement, and large clusters that of [RingPlacer]. Runs on the
/// controller's thread.
///
/// A fenced broker is used where it improves the spread, so a topic that is created during an
/// outage still spans all regions afterwards.
public final class RegionPlacer implements ReplicaPlacer {
  private static final class Candidate {
    final UsableBroker broker;
    final @Nullable Rack rack;
    int replicas;
    int leaders;

    Candidate(UsableBroker broker) {
      this.broker = broker;
      this.rack = Rack.parse(broker.rack().orElse(null));
    }

    /// A broker without a region ranks below every unused region.
    long inSameRegion(List<Candidate> chosen) {
      return rack instanceof Rack own
          ? chosen.stream()
              .filter(it -> it.rack != null && it.rack.region().equals(own.region()))
              .count()
          : chosen.size();
    }

    long inSameZone(List<Candidate> chosen) {
      return chosen.stream().filter(it -> Objects.equals(it.rack, rack)).count();
    }
  }

  private final Random random;
  private final ReplicaPlacer kafka;
  private final Successors successors = new Successors();

  public RegionPlacer(Random random) {
    this.random = random;
    this.kafka = new StripedReplicaPlacer(random);
  }

  @Override
  public TopicAssignment place(PlacementSpec spec, ClusterDescriber cluster) {
    // Also rejects an impossible replication factor, with Kafka's messages.
    TopicAssignment striped = kafka.place(spec, cluster);
    List<Candidate> brokers = new ArrayList<>();
    cluster.usableBrokers().forEachRemaining(broker -> brokers.add(new Candidate(broker)));
    if (ReplicaPeers.areLimited(brokers.size()) && spec.numReplicas() > 1) {
      List<UsableBroker> usable = brokers.stream().map(it -> it.broker).toList();
      successors.onBrokers(usable);
      return new TopicAssignment(
          new RingPlacer(usable, spec.numReplicas(), successors, random)
              .place(spec.numPartitions()).stream()
                  .map(replicas -> new PartitionAssignment(replicas, cluster))
                  .toList());
    }
    if (!Rack.spanRegions(brokers.stream().flatMap(it -> it.broker.rack().stream()).toList())) {
      return striped;
    }
    List<PartitionAssignment> partitions = new ArrayList<>();
    for (int i = 0; i < spec.numPartitions(); i++) {
      Collections.shuffle(brokers, random);
      partitions.add(new PartitionAssignment(choose(brokers, spec.numReplicas()), cluster));
    }
    return new TopicAssignment(partitions);
  }

  private static List<Integer> choose(List<Candidate> brokers, int replicas) {
    Candidate leader =
        Collections.min(
            brokers,
            Comparator.comparing((Candidate it) -> it.broker.fenced())
                .thenComparing(it -> it.rack == null)
                .thenComparingInt(it -> it.leaders)
                .thenComparingInt(it -> it.replicas));
    leader.leaders++;
    List<Candidate> chosen = new ArrayList<>(List.of(leader));
    Comparator<Candidate> bestFirst =
        Comparator.comparingLong((Candidate it) -> it.inSameRegion(chosen))
            .thenComparingLong(it -> it.inSameZone(chosen))
            .thenComparing(it -> it.broker.fenced())
            .thenComparingInt(it -> it.replicas);
    while (chosen.size() < replicas) {
      chosen.add(brokers.stream().filter(it -> !chosen.contains(it)).min(bestFirst).orElseThrow());
    }
    chosen.forEach(it -> it.replicas++);
    return chosen.stream().map(it -> it.broker.id()).toList();
  }
}

package io.millrace.metadata.placement;

import io.millrace.metadata.config.Rack;
import io.millrace.metadata.config.RegionSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.server.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/// Decides every automatic move of a leader towards balance. A partition goes to its first replica,
/// unless there is an [Obstacle]. The occasions differ only in when they ask:
///
/// | occasion | asks for | method |
/// |---|---|---|
/// | a restarted broker's heartbeat | the partitions that it is ready for | [#grants] |
/// | a change of the metadata | the topics with a `preferred.leader.region` | [#byRegion] |
/// | the balancer has no replicas to move | the partitions with a free slot | [#elects] |
/// | `leader.imbalance.check.interval.seconds` | all partitions | [#periodic] |
///
/// Failovers, an operator's elections and the reversal of a move from an impaired disk do not ask.
///
/// @param properties the controller's static configuration
/// @param enabled `auto.leader.rebalance.enable`
/// @param restarted the brokers that have not served for `leader.return.delay.ms` since a restart
/// @param impaired tests a broker's directory
public record LeaderPlanner(
    MetadataImage image,
    Map<String, ?> properties,
    boolean enabled,
    Set<Integer> restarted,
    BiPredicate<Integer, Uuid> impaired) {

  /// Why the first replica may not lead yet.
  public enum Obstacle {
    DISABLED,
    /// The broker is fenced or shutting down.
    INACTIVE,
    OUT_OF_SYNC,
    /// Clients may not know its new address yet.
    RESTARTED,
    /// The controller would move the leader away again.
    IMPAIRED
  }

  /// The next steps towards the preferred regions. None of them copies data.
  ///
  /// @param reorders new replica lists, with an in-sync replica of the region first
  /// @param pending the partitions that need another order or leader
  public record RegionPlan(
      Map<TopicPartition, List<Integer>> reorders,
      List<TopicPartition> elections,
      Set<TopicPartition> pending) {}

  public @Nullable Obstacle obstacle(PartitionRegistration partition) {
    int first = partition.preferredReplica();
    if (!enabled) {
      return Obstacle.DISABLED;
    } else if (!isActive(first)) {
      return Obstacle.INACTIVE;
    } else if (!Replicas.contains(partition.isr, first)) {
      return Obstacle.OUT_OF_SYNC;
    } else if (restarted.contains(first)) {
      return Obstacle.RESTARTED;
    }
    return impaired.test(first, partition.directory(first)) ? Obstacle.IMPAIRED : null;
  }

  public boolean elects(PartitionRegistration partition) {
    return !partition.hasPreferredLeader() && obstacle(partition) == null;
  }

  /// Whether a broker's claim to a partition leads to an election.
  public boolean grants(TopicIdPartition claim) {
    PartitionRegistration partition =
        image.topics().getPartition(claim.topicId(), claim.partitionId());
    return partition != null && elects(partition);
  }

  public List<TopicPartition> periodic() {
    List<TopicPartition> elections = new ArrayList<>();
    for (TopicImage topic : image.topics().topicsById().values()) {
      topic
          .partitions()
          .forEach((index, partition) -> {
            if (elects(partition)) {
              elections.add(new TopicPartition(topic.name(), index));
            }
          });
    }
    return elections;
  }

  public RegionPlan byRegion() {
    var plan = new RegionPlan(new LinkedHashMap<>(), new ArrayList<>(), new HashSet<>());
    for (TopicImage topic : new TreeMap<>(image.topics().topicsByName()).values()) {
      if (regionOf(topic.name()) instanceof String region) {
        new TreeMap<>(topic.partitions())
            .forEach((index, partition) ->
                add(plan, new TopicPartition(topic.name(), index), partition, region));
      }
    }
    return plan;
  }

  private void add(
      RegionPlan plan, TopicPartition id, PartitionRegistration partition, String region) {
    List<Integer> candidates = candidates(partition, region);
    if (candidates.isEmpty()
        || partition.addingReplicas.length + partition.removingReplicas.length > 0) {
      return;
    }
    int first = partition.preferredReplica();
    if (candidates.contains(partition.leader)) {
      if (!isIn(region, first)) {
        putFirst(plan, id, partition, partition.leader);
      }
    } else if (!candidates.contains(first)) {
      putFirst(plan, id, partition, candidates.get(id.partition() % candidates.size()));
    } else if (enabled) {
      plan.pending.add(id);
      if (elects(partition)) {
        plan.elections.add(id);
      }
    }
  }

  private static void putFirst(
      RegionPlan plan, TopicPartition id, PartitionRegistration partition, int broker) {
    List<Integer> replicas = new ArrayList<>(Replicas.toList(partition.replicas));
    Collections.swap(replicas, 0, replicas.indexOf(broker));
    plan.reorders.put(id, replicas);
    plan.pending.add(id);
  }

  /// The active in-sync replicas in a region.
  private List<Integer> candidates(PartitionRegistration partition, String region) {
    return Arrays.stream(partition.isr)
        .filter(id -> isActive(id) && isIn(region, id))
        .sorted()
        .boxed()
        .toList();
  }

  private @Nullable String regionOf(String topic) {
    return RegionSettings.ofTopic(image.configs(), topic, properties).preferredLeaderRegion();
  }

  private boolean isIn(String region, int broker) {
    return region.equals(Rack.regionOfBroker(image.cluster().broker(broker)));
  }

  private boolean isActive(int id) {
    var broker = image.cluster().broker(id);
    return broker != null && !broker.fenced() && !broker.inControlledShutdown();
  }
}

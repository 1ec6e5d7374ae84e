package io.millrace.server.balancer;

import io.millrace.admin.balance.Layout;
import io.millrace.admin.balance.Volume;
import io.millrace.config.BalancerSettings;
import io.millrace.metadata.config.ReassignmentThrottles;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// The planners' input.
///
/// @param partitions sorted by topic and index
/// @param refused partitions whose change the controller has refused recently
record ClusterState(
    MetadataImage image,
    DiskUsage usage,
    BalancerSettings settings,
    List<Partition> partitions,
    Set<TopicPartition> refused) {

  /// @param ownMove whether the balancer of any controller has started the running reassignment.
  ///   Only it stores throttles without a rate.
  record Partition(
      TopicPartition id, PartitionRegistration state, boolean tiered, boolean ownMove) {
    boolean isMoving() {
      return state.addingReplicas.length + state.removingReplicas.length > 0;
    }

    /// The replicas after the running reassignment.
    List<Integer> target() {
      return Replicas.toList(Replicas.copyWithout(state.replicas, state.removingReplicas));
    }
  }

  static ClusterState of(
      MetadataImage image,
      DiskUsage usage,
      BalancerSettings settings,
      Set<TopicPartition> refused) {
    List<Partition> partitions = new ArrayList<>();
    for (TopicImage topic : new TreeMap<>(image.topics().topicsByName()).values()) {
      Map<String, String> configs =
          image
              .configs()
              .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
      boolean tiered =
          Boolean.parseBoolean(
              configs.getOrDefault(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, "").strip());
      var throttles = ReassignmentThrottles.parse(configs.get(ReassignmentThrottles.KEY));
      new TreeMap<>(topic.partitions())
          .forEach((index, state) ->
              partitions.add(
                  new Partition(
                      new TopicPartition(topic.name(), index),
                      state,
                      tiered,
                      isOwnMove(index, state, throttles))));
    }
    return new ClusterState(image, usage, settings, partitions, refused);
  }

  private static boolean isOwnMove(
      int index, PartitionRegistration state, ReassignmentThrottles throttles) {
    return state.addingReplicas.length > 0
        && state.addingReplicas.length == state.removingReplicas.length
        && Arrays.stream(state.addingReplicas)
            .allMatch(broker ->
                throttles.rate(index, broker) instanceof Long rate
                    && rate == ReassignmentThrottles.BROKER_RATES);
  }

  /// Whether the broker runs, and has reported its disks.
  boolean isAvailable(int broker) {
    return image.cluster().broker(broker) instanceof BrokerRegistration registration
        && !registration.fenced()
        && !registration.inControlledShutdown()
        && usage.disks().containsKey(broker);
  }

  /// The cluster after the running reassignments. Each replica counts at the size of the largest
  /// one: a copy grows to that, and so does a tiered replica that began with only the local tail.
  ///
  /// @param freedBytes by broker
  Layout layout(Predicate<Partition> isPinned, Map<Integer, Long> freedBytes) {
    Map<Integer, Long> growth = new HashMap<>();
    freedBytes.forEach((broker, bytes) -> growth.put(broker, -bytes));
    List<Layout.Placement> placements = new ArrayList<>();
    Set<String> tiered = new HashSet<>();
    Set<TopicPartition> pinned = new HashSet<>();
    for (Partition partition : partitions) {
      TopicPartition id = partition.id;
      List<Integer> target = partition.target();
      placements.add(
          new Layout.Placement(
              id, target, usage.bytes(id), usage.bytesPerSecond().applyAsLong(id)));
      target.forEach(broker -> growth.merge(broker, usage.missingBytes(id, broker), Long::sum));
      if (partition.tiered) {
        tiered.add(id.topic());
      }
      if (isPinned.test(partition)) {
        pinned.add(id);
      }
    }
    List<Layout.Broker> brokers = new ArrayList<>();
    new TreeMap<>(image.cluster().brokers())
        .forEach((id, broker) ->
            brokers.add(
                new Layout.Broker(
                    id,
                    broker.rack().orElse(""),
                    !isAvailable(id)
                        ? Layout.Role.DOWN
                        : broker.hasUncordonedDirs() ? Layout.Role.OPEN : Layout.Role.CORDONED,
                    usage
                        .disks()
                        .getOrDefault(id, Volume.UNKNOWN)
                        .plus(growth.getOrDefault(id, 0L)))));
    return new Layout(brokers, placements, settings.leaderRegions(image), tiered, pinned);
  }
}

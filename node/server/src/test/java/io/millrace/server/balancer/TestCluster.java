package io.millrace.server.balancer;

import io.millrace.admin.balance.Volume;
import io.millrace.config.BalancerSettings;
import io.millrace.metadata.image.TestImages;
import io.millrace.metadata.placement.LeaderPlanner;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataImage;

/// Builds a planner's input: brokers with 1,000 bytes of disk, and partitions of 10 bytes.
final class TestCluster {
  private static final Uuid ORDERS = new Uuid(5, 6);

  final Map<Integer, RegisterBrokerRecord> brokers = new TreeMap<>();
  final Map<Integer, Volume> disks = new TreeMap<>();
  final Map<TopicPartition, Map<Integer, Long>> sizes = new HashMap<>();
  final Map<Integer, List<DiskUsage.Directory>> directories = new TreeMap<>();
  final Set<TopicPartition> unconfirmed = new HashSet<>();
  final Map<String, String> settings = new TreeMap<>();
  private final List<ApiMessage> records =
      new ArrayList<>(List.of(new TopicRecord().setName("orders").setTopicId(ORDERS)));
  private final List<PartitionRecord> partitions = new ArrayList<>();

  /// Brokers 1, 2, … in these racks; empty for no rack.
  TestCluster(String... racks) {
    for (int id = 1; id <= racks.length; id++) {
      brokers.put(
          id,
          TestImages.broker(id, 7, "n" + id, 9092)
              .setRack(racks[id - 1].isEmpty() ? null : racks[id - 1]));
      disks.put(id, new Volume(1_000, 900));
    }
  }

  static TestCluster of(int brokers) {
    return new TestCluster(Stream.generate(() -> "").limit(brokers).toArray(String[]::new));
  }

  static TopicPartition orders(int index) {
    return new TopicPartition("orders", index);
  }

  PartitionRecord partition(Integer... replicas) {
    Map<Integer, Long> bytes = new TreeMap<>();
    List.of(replicas).forEach(broker -> bytes.put(broker, 10L));
    sizes.put(orders(partitions.size()), bytes);
    partitions.add(TestImages.partition(ORDERS, partitions.size(), replicas));
    return partitions.getLast();
  }

  /// A partition whose third replica is being moved to the fourth.
  void moving(int leader, int follower, int from, int to) {
    partition(leader, follower, to, from)
        .setAddingReplicas(List.of(to))
        .setRemovingReplicas(List.of(from))
        .setIsr(List.of(leader, follower, from));
    sizes.get(orders(partitions.size() - 1)).remove(to);
  }

  void configure(String key, String value) {
    records.add(TestImages.setting(ConfigResource.Type.TOPIC, "orders", key, value));
  }

  void fence(int... ids) {
    for (int id : ids) {
      brokers.get(id).setFenced(true);
      disks.remove(id);
      for (PartitionRecord partition : partitions) {
        partition.setIsr(partition.isr().stream().filter(it -> it != id).toList());
        if (partition.leader() == id) {
          partition.setLeader(partition.isr().isEmpty() ? -1 : partition.isr().getFirst());
        }
      }
    }
  }

  MetadataImage image() {
    return TestImages.apply(
        MetadataImage.EMPTY,
        Stream.of(brokers.values(), records, partitions)
            .flatMap(Collection::stream)
            .toArray(ApiMessage[]::new));
  }

  LeaderPlanner leaders(boolean enabled, Integer... restarted) {
    return new LeaderPlanner(image(), settings, enabled, Set.of(restarted), (_, _) -> false);
  }

  ClusterState state() {
    return ClusterState.of(
        image(),
        new DiskUsage(disks, directories, sizes, unconfirmed, _ -> 0),
        BalancerSettings.of(settings),
        Set.of());
  }
}

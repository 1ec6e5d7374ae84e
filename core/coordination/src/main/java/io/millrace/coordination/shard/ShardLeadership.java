package io.millrace.coordination.shard;

import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.LocalReplicaChanges;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.metadata.PartitionRegistration;

/// Which shards of a coordinator this node has, by who leads the partitions of its topic.
///
/// @param topic the coordinator's
public record ShardLeadership(String topic, int nodeId) {

  /// Told of a shard that is to be loaded.
  @FunctionalInterface
  public interface Election {
    void onElection(int partition, int leaderEpoch);
  }

  /// Told of a shard that is to be unloaded.
  @FunctionalInterface
  public interface Resignation {
    /// @param leaderEpoch from which on it is led elsewhere, or anew; empty where it is gone
    void onResignation(int partition, OptionalInt leaderEpoch);
  }

  /// Tells of what has changed, in the order of partitions, but resignations for lost replicas
  /// first.
  public void follow(
      TopicsDelta topics, MetadataImage image, Election election, Resignation resignation) {
    if (topics.topicWasDeleted(topic)) {
      TopicImage before = topics.image().getTopic(topic);
      if (before != null) {
        new TreeMap<>(before.partitions())
            .forEach((partition, registration) -> {
              if (registration.leader == nodeId) {
                resignation.onResignation(partition, OptionalInt.empty());
              }
            });
      }
    }
    TopicImage now = image.topics().getTopic(topic);
    TopicDelta changed = now == null ? null : topics.changedTopic(now.id());
    if (changed != null) {
      LocalReplicaChanges changes = changed.localChanges(nodeId);
      changes.deletes().stream()
          .map(partition -> partition.partition())
          .sorted()
          .forEach(partition -> resignation.onResignation(partition, OptionalInt.empty()));
      byPartition(changes.electedLeaders())
          .forEach((partition, epoch) -> {
            // Led before and after: another may have led, and written, in between.
            if (ledBefore(topics, partition)) {
              resignation.onResignation(partition, OptionalInt.of(epoch));
            }
            election.onElection(partition, epoch);
          });
      byPartition(changes.followers())
          .forEach(
              (partition, epoch) -> resignation.onResignation(partition, OptionalInt.of(epoch)));
    }
  }

  private boolean ledBefore(TopicsDelta topics, int partition) {
    TopicImage before = topics.image().getTopic(topic);
    PartitionRegistration known = before == null ? null : before.partitions().get(partition);
    return known != null && known.leader == nodeId;
  }

  private static TreeMap<Integer, Integer> byPartition(
      Map<TopicPartition, LocalReplicaChanges.PartitionInfo> changes) {
    TreeMap<Integer, Integer> epochs = new TreeMap<>();
    changes.forEach(
        (partition, info) -> epochs.put(partition.partition(), info.partition().leaderEpoch));
    return epochs;
  }
}

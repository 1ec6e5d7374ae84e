package io.millrace.replication.lease;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData;

/// The partitions of this broker that have another leader, according to a peer's metadata. Being
/// fenced proves less: a broker leads again, with its whole log, where nobody could take over.
///
/// @param epochs the leader epochs of those leaders
record Successors(Map<TopicPartition, Integer> epochs) {
  static final Successors NONE = new Successors(Map.of());

  static Successors of(int brokerId, MetadataResponseData metadata) {
    Map<TopicPartition, Integer> epochs = new HashMap<>();
    for (var topic : metadata.topics()) {
      for (var partition : topic.partitions()) {
        if (partition.leaderId() >= 0
            && partition.leaderId() != brokerId
            && partition.replicaNodes().contains(brokerId)) {
          epochs.put(
              new TopicPartition(topic.name(), partition.partitionIndex()),
              partition.leaderEpoch());
        }
      }
    }
    return new Successors(epochs);
  }

  boolean hasReplaced(TopicPartition partition, int leaderEpoch) {
    return !epochs.isEmpty() && epochs.getOrDefault(partition, -1) > leaderEpoch;
  }
}

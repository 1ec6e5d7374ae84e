package io.millrace.console.health;

import java.util.Map;
import java.util.SortedMap;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;

/// What a diagnosis goes by: a cluster at one moment, whoever has looked.
public interface ClusterFacts {

  /// All that are registered, fenced ones too.
  SortedMap<Integer, Node> brokers();

  /// What the brokers that answered have on disk, as far as they tell it.
  Map<Integer, Map<String, LogDirDescription>> directories();

  /// By name. Topics that are whole, on brokers without trouble, may be missing.
  SortedMap<String, TopicDescription> topics();

  /// Of all topics, the missing ones too.
  default int partitionCount() {
    return topics().values().stream().mapToInt(topic -> topic.partitions().size()).sum();
  }

  /// Who leads a partition as far as it is known; null where nobody does.
  default @Nullable Node leader(TopicPartition partition) {
    TopicDescription topic = topics().get(partition.topic());
    return topic == null
        ? null
        : topic.partitions().stream()
            .filter(info -> info.partition() == partition.partition())
            .findFirst()
            .map(TopicPartitionInfo::leader)
            .orElse(null);
  }
}

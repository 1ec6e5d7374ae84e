package io.millrace.toolkit.client;

import io.millrace.admin.topic.PartitionOffsets;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// What a group has committed, and where the partitions' logs begin and end.
public final class GroupOffsets {

  private GroupOffsets() {}

  /// Committed offsets by partition, in order.
  public static SortedMap<TopicPartition, OffsetAndMetadata> committed(Admin admin, String group) {
    SortedMap<TopicPartition, OffsetAndMetadata> sorted = new TreeMap<>(PartitionOffsets.ORDER);
    Failures.await(
            "group " + group, admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
        .forEach((partition, offset) -> {
          if (offset != null) {
            sorted.put(partition, offset);
          }
        });
    return sorted;
  }

  /// The offset that `which` means, by partition, in order; -1 where there is none.
  public static SortedMap<TopicPartition, Long> list(
      Admin admin, Collection<TopicPartition> partitions, OffsetSpec which) {
    SortedMap<TopicPartition, Long> sorted = new TreeMap<>(PartitionOffsets.ORDER);
    sorted.putAll(
        PartitionOffsets.ask(admin, partitions, _ -> which, new ListOffsetsOptions()).requireAll());
    return sorted;
  }
}

package io.millrace.connect.cdc.verify;

import io.millrace.toolkit.client.Failures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// Lists the offsets of a topic that may not exist yet: the first record creates it.
public final class TopicOffsets {
  private TopicOffsets() {}

  public static boolean hasRecordBefore(Admin admin, String topic, long timestampMs) {
    // Both offsets are -1 in an empty partition, which may get its first record in between.
    Map<TopicPartition, Long> first = of(admin, topic, OffsetSpec.forTimestamp(0));
    Map<TopicPartition, Long> later = of(admin, topic, OffsetSpec.forTimestamp(timestampMs));
    return first.entrySet().stream()
        .anyMatch(
            each -> each.getValue() >= 0 && !each.getValue().equals(later.get(each.getKey())));
  }

  /// Empty if there is no such topic.
  public static Map<TopicPartition, Long> of(Admin admin, String topic, OffsetSpec spec) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    var described = admin.describeTopics(List.of(topic)).topicNameValues();
    if (!Failures.failedWith(UnknownTopicOrPartitionException.class, described, topic)) {
      Map<TopicPartition, OffsetSpec> request = new HashMap<>();
      Failures.await(topic, described, topic)
          .partitions()
          .forEach(each -> request.put(new TopicPartition(topic, each.partition()), spec));
      Failures.await(topic, admin.listOffsets(request).all())
          .forEach((partition, info) -> offsets.put(partition, info.offset()));
    }
    return offsets;
  }
}

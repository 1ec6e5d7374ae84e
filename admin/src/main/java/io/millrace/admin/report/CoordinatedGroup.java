package io.millrace.admin.report;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/// A group, as reported by its coordinator.
///
/// @param committed the offset of the next record, by partition
public record CoordinatedGroup(
    String id, GroupType type, GroupState state, Map<TopicPartition, Long> committed) {

  public CoordinatedGroup restrictedTo(Predicate<String> topics) {
    Map<TopicPartition, Long> visible = new LinkedHashMap<>(committed);
    visible.keySet().removeIf(partition -> !topics.test(partition.topic()));
    return new CoordinatedGroup(id, type, state, visible);
  }
}

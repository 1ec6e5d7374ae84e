package io.millrace.admin.report;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/// A group, as reported by its coordinator.
///
/// @param committed the offset of the next record, by partition
/// @param assigned the partitions of its members
public record CoordinatedGroup(
    String id,
    GroupType type,
    GroupState state,
    Map<TopicPartition, Long> committed,
    List<TopicPartition> assigned) {

  public CoordinatedGroup restrictedTo(Predicate<TopicPartition> included) {
    Map<TopicPartition, Long> kept = new LinkedHashMap<>(committed);
    kept.keySet().removeIf(included.negate());
    return new CoordinatedGroup(id, type, state, kept, assigned.stream().filter(included).toList());
  }
}

package io.millrace.admin.change;

import io.millrace.admin.group.LagReport;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.topic.LogRange;
import io.millrace.admin.trash.TrashEntry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The facts that only leaders and coordinators have. Rules assume the worst of any that are
/// missing.
///
/// @param ranges of the partitions whose leaders responded
/// @param complete false if `groups` may lack a group that the change affects
/// @param sharePartitions those whose leaders have loaded them
/// @param trash null if it is unknown
public record Usage(
    Map<TopicPartition, LogRange> ranges,
    Map<String, LagReport.Group> groups,
    boolean complete,
    List<SharePartitionStatus> sharePartitions,
    @Nullable List<TrashEntry> trash) {
  public static final Usage UNKNOWN = new Usage(Map.of(), Map.of(), false, List.of());

  public Usage(
      Map<TopicPartition, LogRange> ranges,
      Map<String, LagReport.Group> groups,
      boolean complete,
      List<SharePartitionStatus> sharePartitions) {
    this(ranges, groups, complete, sharePartitions, null);
  }

  public Usage withTrash(List<TrashEntry> entries) {
    return new Usage(ranges, groups, complete, sharePartitions, entries);
  }

  /// Null if a partition with unfinished jobs has no report.
  @Nullable Long pendingDeadLetters(String id) {
    Map<TopicPartition, Long> pending =
        sharePartitions.stream()
            .filter(it -> it.group().equals(id))
            .collect(
                Collectors.toMap(
                    SharePartitionStatus::id, SharePartitionStatus::pendingDeadLetters, Math::max));
    boolean reported =
        Stream.ofNullable(groups.get(id))
            .flatMap(group -> group.partitions().stream())
            .allMatch(it ->
                Objects.equals(it.lag(), 0L)
                    || pending.containsKey(new TopicPartition(it.topic(), it.partition())));
    return knows(id) && reported ? pending.values().stream().reduce(0L, Long::sum) : null;
  }

  /// Whether all offsets of this group are known, or that it does not exist.
  public boolean knows(String id) {
    return groups.get(id) instanceof LagReport.Group group
        ? group.lag() != null || !group.partitions().isEmpty()
        : complete;
  }
}

package io.millrace.admin.link;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The log ends of one cluster when it took or gave up the primary role.
///
/// @param from the state that ended; DEMOTED in the former primary
public record SwitchOffsets(int epoch, LinkState from, long timeMs, List<PartitionEnd> partitions) {

  /// @param endOffset null if unknown, or if a former primary only mirrored the partition
  /// @param sourceEndOffset at the last contact; in a former primary, the log end of its successor
  ///   at the switch. Null if unknown
  /// @param lastLeaderEpoch of the new primary's last record at the switch; null if unknown
  public record PartitionEnd(
      TopicPartition partition,
      @Nullable Long endOffset,
      @Nullable Long sourceEndOffset,
      @Nullable Integer lastLeaderEpoch) {

    /// The source is known to have reached this offset.
    long reached() {
      return Math.max(
          Objects.requireNonNullElse(endOffset, 0L),
          Objects.requireNonNullElse(sourceEndOffset, 0L));
    }
  }

  public SwitchOffsets filter(Predicate<String> topics) {
    return new SwitchOffsets(
        epoch,
        from,
        timeMs,
        partitions.stream().filter(it -> topics.test(it.partition.topic())).toList());
  }

  /// The partitions in which the former primary returned from this failover with less than it had
  /// before. Empty unless the two entries are the two sides of one failover.
  public List<TopicPartition> lostBy(SwitchOffsets former) {
    if (from != LinkState.FAILING_OVER
        || former.from != LinkState.DEMOTED
        || epoch != former.epoch) {
      return List.of();
    }
    Map<TopicPartition, Long> returned = new HashMap<>();
    former.partitions.forEach(
        it -> returned.put(it.partition, Objects.requireNonNullElse(it.endOffset, Long.MAX_VALUE)));
    return partitions.stream()
        .filter(it -> returned.getOrDefault(it.partition, 0L) < it.reached())
        .map(PartitionEnd::partition)
        .toList();
  }
}

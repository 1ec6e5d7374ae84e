package io.millrace.admin.topic;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A snapshot of the offsets that are needed to resolve a target.
///
/// @param atTime the result of the timestamp lookup; empty unless the target is a time
public record TargetOffsets(
    OffsetTarget target, Map<TopicPartition, LogRange> ranges, Map<TopicPartition, Long> atTime) {
  /// @throws OffsetUnavailable if any partition fails: a change never covers only some of them
  public static TargetOffsets read(
      Admin admin, Collection<TopicPartition> partitions, OffsetTarget target) {
    Function<OffsetSpec, Map<TopicPartition, Long>> list =
        spec ->
            PartitionOffsets.ask(admin, partitions, _ -> spec, new ListOffsetsOptions())
                .requireAll();
    return new TargetOffsets(
        target,
        LogRange.join(list.apply(OffsetSpec.earliest()), list.apply(OffsetSpec.latest())),
        target instanceof OffsetTarget.Time(Instant time) ? list.apply(timestamp(time)) : Map.of());
  }

  /// ListOffsets gives negative timestamps special meanings, such as -1 for the end of the log.
  private static OffsetSpec timestamp(Instant time) {
    return OffsetSpec.forTimestamp(Math.max(0, time.toEpochMilli()));
  }

  public List<TopicPartition> partitions() {
    return ranges.keySet().stream().sorted(PartitionOffsets.ORDER).toList();
  }

  public LogRange range(TopicPartition partition) {
    return Objects.requireNonNull(ranges.get(partition));
  }

  /// The target offset, clamped to the log.
  public long resolve(TopicPartition partition, @Nullable Long committed) {
    LogRange range = range(partition);
    long from = committed == null ? range.start() : committed;
    long offset =
        switch (target) {
          case OffsetTarget.Earliest() -> range.start();
          case OffsetTarget.Latest() -> range.end();
          case OffsetTarget.Offset(long fixed) -> fixed;
          case OffsetTarget.Time _ -> {
            long first = Objects.requireNonNull(atTime.get(partition));
            yield first < 0 ? range.end() : first;
          }
          case OffsetTarget.Shift(long records) -> from + Math.min(records, Long.MAX_VALUE - from);
        };
    return Math.clamp(offset, range.start(), range.end());
  }
}

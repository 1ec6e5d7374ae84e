package io.millrace.cli.records;

import io.millrace.cli.records.OffsetRange.Mark;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Up to where each partition is read. A partition that comes to this consumer later gets its end
/// then.
final class Reach {
  private final Consumer<?, ?> consumer;
  private final @Nullable Mark until;
  private final Map<TopicPartition, Long> ends = new HashMap<>();

  /// @param until null to go on for ever
  Reach(Consumer<?, ?> consumer, @Nullable Mark until) {
    this.consumer = consumer;
    this.until = until;
  }

  /// Learns the ends of partitions that are new. Call it before records of a poll are looked at.
  void update() {
    if (until == null || until instanceof Mark.At(long ms) && ms > System.currentTimeMillis()) {
      return;
    }
    Set<TopicPartition> unknown = new HashSet<>(consumer.assignment());
    unknown.removeAll(ends.keySet());
    if (!unknown.isEmpty()) {
      ends.putAll(offsets(consumer, until, unknown));
    }
  }

  /// Whether a record lies before the end.
  boolean covers(ConsumerRecord<?, ?> record) {
    Long end = ends.get(new TopicPartition(record.topic(), record.partition()));
    return end != null
        ? record.offset() < end
        : !(until instanceof Mark.At(long ms) && record.timestamp() >= ms);
  }

  /// True once every assigned partition was read up to its end. False while nothing is assigned.
  boolean isReached() {
    Set<TopicPartition> assigned = consumer.assignment();
    return until != null
        && !assigned.isEmpty()
        && ends.keySet().containsAll(assigned)
        && assigned.stream()
            .allMatch(each -> consumer.position(each) >= ends.getOrDefault(each, 0L));
  }

  /// The ends that are not simply an offset that was asked for.
  Map<TopicPartition, Long> unnamedEnds() {
    Map<TopicPartition, Long> unnamed = new HashMap<>(ends);
    unnamed.values().removeIf(end -> new Mark.Exact(end).equals(until));
    return unnamed;
  }

  /// Whether a position lies within the range that is read.
  boolean includes(TopicPartition partition, long position) {
    return position <= ends.getOrDefault(partition, Long.MAX_VALUE);
  }

  /// The offsets of a mark, within what the partitions have.
  static Map<TopicPartition, Long> offsets(
      Consumer<?, ?> consumer, Mark mark, Collection<TopicPartition> partitions) {
    Map<TopicPartition, Long> begins = consumer.beginningOffsets(partitions);
    Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
    Map<TopicPartition, @Nullable OffsetAndTimestamp> found = new HashMap<>();
    if (mark instanceof Mark.At(long ms)) {
      Map<TopicPartition, Long> times = new HashMap<>();
      partitions.forEach(each -> times.put(each, ms));
      found.putAll(consumer.offsetsForTimes(times));
    }
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (TopicPartition each : partitions) {
      long begin = begins.getOrDefault(each, 0L);
      long end = ends.getOrDefault(each, begin);
      OffsetAndTimestamp first = found.get(each);
      long offset =
          switch (mark) {
            case Mark.AfterBeginning(long records) -> begin + records;
            case Mark.BeforeEnd(long records) -> end - records;
            case Mark.Exact(long exact) -> exact;
            case Mark.At _ -> first == null ? end : first.offset();
          };
      offsets.put(each, Math.clamp(offset, begin, end));
    }
    return offsets;
  }
}

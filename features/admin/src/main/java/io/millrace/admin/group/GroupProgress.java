package io.millrace.admin.group;

import io.millrace.admin.topic.LogRange;
import io.millrace.admin.topic.PartitionOffsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The lag of a group in every partition that it has committed or is assigned.
public record GroupProgress(List<PartitionLag> partitions) {
  /// @param ranges omits partitions whose leader did not respond
  public static GroupProgress of(
      Map<TopicPartition, Long> committed,
      Collection<TopicPartition> assigned,
      Map<TopicPartition, LogRange> ranges) {
    return new GroupProgress(
        Stream.concat(committed.keySet().stream(), assigned.stream())
            .distinct()
            .sorted(PartitionOffsets.ORDER)
            .map(it -> new PartitionLag(it, committed.get(it), ranges.get(it), null, null))
            .toList());
  }

  /// @param lags the unfinished records of a share group
  public GroupProgress withShareLag(Map<TopicPartition, Long> lags) {
    return new GroupProgress(
        partitions.stream()
            .map(it ->
                new PartitionLag(
                    it.partition(),
                    it.committed(),
                    it.range(),
                    lags.get(it.partition()),
                    it.nextRecord()))
            .toList());
  }

  GroupProgress withNextRecords(Map<Arrivals.Waiting, NextRecord> known) {
    return new GroupProgress(
        partitions.stream()
            .map(it ->
                new PartitionLag(
                    it.partition(),
                    it.committed(),
                    it.range(),
                    it.shareLag(),
                    known.get(it.position())))
            .toList());
  }

  public GroupProgress filter(Predicate<PartitionLag> included) {
    return new GroupProgress(partitions.stream().filter(included).toList());
  }

  public List<String> topics() {
    return partitions.stream().map(it -> it.partition().topic()).distinct().toList();
  }

  /// A lower bound unless [#isComplete].
  public long lag() {
    return sum(PartitionLag::lag);
  }

  /// A lower bound unless [#isComplete].
  public long expired() {
    return sum(PartitionLag::expired);
  }

  private long sum(Function<PartitionLag, @Nullable Long> value) {
    return partitions.stream()
        .mapToLong(it -> Objects.requireNonNullElse(value.apply(it), 0L))
        .sum();
  }

  /// The number of partitions whose lag is unknown.
  public long unknown() {
    return partitions.stream().filter(it -> it.range() == null).count();
  }

  public boolean isComplete() {
    return unknown() == 0;
  }

  /// The age of the oldest unread record whose timestamp is known. It is 0 only if every partition
  /// is known to have no delay, and otherwise null.
  public @Nullable Long delayMs(Map<Arrivals.Waiting, Long> timestamps, long nowMs) {
    long longestMs = 0;
    boolean known = true;
    for (PartitionLag partition : partitions) {
      Long delayMs = partition.delayMs(timestamps, nowMs);
      if (delayMs == null) {
        known = false;
      } else {
        longestMs = Math.max(longestMs, delayMs);
      }
    }
    return known || longestMs > 0 ? longestMs : null;
  }
}

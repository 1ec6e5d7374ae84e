package io.millrace.admin.group;

import io.millrace.admin.topic.LogRange;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The lag of a group in one partition, for the command line, the console and the metrics.
///
/// @param committed null before the first commit
/// @param range null if the leader did not respond
/// @param shareLag the lag of a share group, which excludes finished records above the start offset
/// @param nextRecord null if the leader has not reported it
public record PartitionLag(
    TopicPartition partition,
    @Nullable Long committed,
    @Nullable LogRange range,
    @Nullable Long shareLag,
    @Nullable NextRecord nextRecord) {
  /// The high watermark minus the committed offset, as in Kafka. Before the first commit all
  /// records count. Null if unknown.
  public @Nullable Long lag() {
    if (range != null && shareLag != null) {
      return shareLag;
    }
    return range == null
        ? null
        : Math.max(0, range.end() - (committed == null ? range.start() : committed));
  }

  /// The part of the lag that was deleted before the group read it. Null if unknown.
  public @Nullable Long expired() {
    if (range == null) {
      return null;
    }
    return committed == null ? 0 : Math.max(0, range.start() - committed);
  }

  /// The oldest unread record that still exists; null if there is none, or if it is unknown.
  public Arrivals.@Nullable Waiting next() {
    if (nextRecord == null || range == null) {
      return position();
    }
    return nextRecord.offset() < range.end()
        ? new Arrivals.Waiting(partition, nextRecord.offset())
        : null;
  }

  /// Whether [#next] is a record. Without the leader's report, a lag of 1 counts as a marker.
  public boolean hasUnreadRecord() {
    return next() != null && (nextRecord != null || (lag() instanceof Long records && records > 1));
  }

  /// The producer whose open transaction keeps [#next] from `read_committed` consumers.
  public @Nullable Long blockingProducer() {
    return nextRecord == null ? null : nextRecord.blockingProducer();
  }

  /// The offset at which the group continues; null at the end of the log, or if it is unknown.
  Arrivals.@Nullable Waiting position() {
    if (range == null) {
      return null;
    }
    long offset = committed == null ? range.start() : Math.max(committed, range.start());
    return offset < range.end() ? new Arrivals.Waiting(partition, offset) : null;
  }

  /// The age of [#next]; 0 if no record is unread, null if unknown.
  public @Nullable Long delayMs(Map<Arrivals.Waiting, Long> timestamps, long nowMs) {
    if (range == null) {
      return null;
    }
    Arrivals.Waiting next = next();
    if (next == null) {
      return 0L;
    }
    Long timestamp = timestamps.get(next);
    return timestamp == null ? null : Math.max(0, nowMs - timestamp);
  }
}

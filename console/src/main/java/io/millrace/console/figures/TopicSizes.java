package io.millrace.console.figures;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// How large topics are, and how fast they grow. Immutable.
public final class TopicSizes {

  static final TopicSizes UNKNOWN = new TopicSizes(Map.of());

  private static final double DAY_MS = 86_400_000;
  private static final long LEAST_MS = 60_000;
  private static final long MOST_MS = 3_600_000;

  /// @param partitions how many of them were counted
  private record Seen(long ms, long bytes, int partitions) {
    Seen plus(Seen more) {
      return new Seen(ms, bytes + more.bytes, partitions + more.partitions);
    }
  }

  /// @param base from where the growth is counted
  private record Size(Seen base, Seen now) {}

  private final Map<String, Size> topics;

  private TopicSizes(Map<String, Size> topics) {
    this.topics = topics;
  }

  /// The sizes after another look at the disks. The largest replica of each partition counts.
  TopicSizes next(long nowMs, Map<Integer, Map<String, LogDirDescription>> disks) {
    Map<TopicPartition, Long> partitions = new HashMap<>();
    for (Map<String, LogDirDescription> dirs : disks.values()) {
      for (LogDirDescription dir : dirs.values()) {
        dir.replicaInfos()
            .forEach(
                (partition, replica) -> partitions.merge(partition, replica.size(), Math::max));
      }
    }
    Map<String, Seen> seen = new HashMap<>();
    partitions.forEach(
        (partition, bytes) -> seen.merge(partition.topic(), new Seen(nowMs, bytes, 1), Seen::plus));
    Map<String, Size> next = new HashMap<>();
    seen.forEach((topic, now) -> next.put(topic, new Size(base(topics.get(topic), now), now)));
    return new TopicSizes(next);
  }

  /// Partitions that come and go with their broker are no growth.
  private static Seen base(@Nullable Size before, Seen now) {
    if (before == null || before.now.partitions != now.partitions) {
      return now;
    }
    return now.ms - before.base.ms > MOST_MS ? before.now : before.base;
  }

  /// Of one replica of each partition; null where no broker has told it.
  public @Nullable Long bytes(String topic) {
    Size size = topics.get(topic);
    return size == null ? null : size.now.bytes;
  }

  /// Null while the topic has been seen for less than a minute.
  public @Nullable Long bytesPerDay(String topic) {
    Size size = topics.get(topic);
    if (size == null || size.now.ms - size.base.ms < LEAST_MS) {
      return null;
    }
    return (long) ((size.now.bytes - size.base.bytes) * (DAY_MS / (size.now.ms - size.base.ms)));
  }
}

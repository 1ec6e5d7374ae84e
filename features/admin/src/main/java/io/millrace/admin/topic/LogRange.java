package io.millrace.admin.topic;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/// The readable offsets of a partition.
///
/// @param start the log start offset
/// @param end the high watermark
public record LogRange(long start, long end) {
  /// The two offsets are read at different times, so the start may have passed the end.
  public LogRange {
    end = Math.max(start, end);
  }

  /// Omits partitions whose leader does not respond.
  public static Map<TopicPartition, LogRange> read(
      Admin admin, Collection<TopicPartition> partitions) {
    var ends = PartitionOffsets.ask(admin, partitions, OffsetSpec.latest()).offsets();
    return join(PartitionOffsets.ask(admin, ends.keySet(), OffsetSpec.earliest()).offsets(), ends);
  }

  /// The partitions that are in both maps.
  public static Map<TopicPartition, LogRange> join(
      Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
    Map<TopicPartition, LogRange> ranges = new LinkedHashMap<>();
    ends.forEach((partition, end) -> {
      Long start = starts.get(partition);
      if (start != null) {
        ranges.put(partition, new LogRange(start, end));
      }
    });
    return ranges;
  }

  /// The number of offsets. It includes transaction markers and records removed by compaction.
  public long records() {
    return end - start;
  }
}

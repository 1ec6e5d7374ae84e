package io.millrace.console.report;

import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.state.PartitionStatus;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A partition as its leader has it.
///
/// @param end of what consumers may read
/// @param bytes on disk
/// @param bytesIn that clients have written to this replica
public record LedPartition(TopicPartition id, long start, long end, long bytes, long bytesIn) {

  static List<LedPartition> of(@Nullable HostedTopic topic) {
    List<LedPartition> led = new ArrayList<>();
    for (int i = 0; topic != null && i < topic.bound(); i++) {
      Partition partition = topic.partition(i);
      PartitionStatus status = partition == null ? null : partition.status();
      if (status != null && isLed(status)) {
        led.add(
            new LedPartition(
                status.partition(),
                status.logStartOffset(),
                status.highWatermark(),
                status.bytes(),
                status.traffic().bytesIn()));
      }
    }
    return led;
  }

  private static boolean isLed(PartitionStatus status) {
    return status.leads() && status.logStartOffset() >= 0;
  }

  String line() {
    return id.topic()
        + " "
        + id.partition()
        + " "
        + start
        + " "
        + end
        + " "
        + bytes
        + " "
        + bytesIn;
  }

  static LedPartition parse(String line) {
    Words words = new Words(line);
    return new LedPartition(
        new TopicPartition(words.text(), words.smallNumber()),
        words.number(),
        words.number(),
        words.number(),
        words.number());
  }
}

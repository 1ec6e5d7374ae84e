package io.millrace.console.report;

import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.state.PartitionStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A partition as its leader has it.
///
/// @param bytes on disk
/// @param bytesIn that clients have written to this replica
public record LedPartition(int partition, long start, long end, long bytes, long bytesIn) {

  static List<LedPartition> of(@Nullable HostedTopic topic) {
    List<LedPartition> led = new ArrayList<>();
    for (int i = 0; topic != null && i < topic.bound(); i++) {
      Partition partition = topic.partition(i);
      PartitionStatus status = partition == null ? null : partition.status();
      if (status != null && status.leads()) {
        led.add(
            new LedPartition(
                i,
                status.logStartOffset(),
                status.logEndOffset(),
                status.bytes(),
                status.traffic().bytesIn()));
      }
    }
    return led;
  }

  String line() {
    return partition + " " + start + " " + end + " " + bytes + " " + bytesIn;
  }

  static LedPartition parse(String line) {
    String[] words = line.split(" ", -1);
    return new LedPartition(
        Integer.parseInt(words[0]),
        Long.parseLong(words[1]),
        Long.parseLong(words[2]),
        Long.parseLong(words[3]),
        Long.parseLong(words[4]));
  }
}

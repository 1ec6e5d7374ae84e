package io.millrace.console.report;

import io.millrace.console.report.TrafficReport.Counts;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.state.PartitionStatus;
import org.jspecify.annotations.Nullable;

/// A topic as one broker has it.
///
/// @param counts since the broker's start
/// @param led how many of its partitions the broker leads
/// @param ledBytes their size on disk
public record TopicReport(String name, Counts counts, int led, long ledBytes) {

  static TopicReport of(String name, Counts counts, @Nullable HostedTopic topic) {
    int led = 0;
    long bytes = 0;
    for (int i = 0; topic != null && i < topic.bound(); i++) {
      Partition partition = topic.partition(i);
      PartitionStatus status = partition == null ? null : partition.status();
      if (status != null && LedPartition.isLed(status)) {
        led++;
        bytes += status.bytes();
      }
    }
    return new TopicReport(name, counts, led, bytes);
  }

  void writeTo(StringBuilder text) {
    counts.writeTo(text.append(name)).append(' ').append(led).append(' ').append(ledBytes);
  }

  static TopicReport parse(String line) {
    Words words = new Words(line);
    return new TopicReport(words.text(), Counts.parse(words), words.smallNumber(), words.number());
  }
}

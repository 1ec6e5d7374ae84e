package io.millrace.console.report;

import io.millrace.console.report.TrafficReport.Counts;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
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
      long size = partition == null ? -1 : partition.ledBytes();
      if (size >= 0) {
        led++;
        bytes += size;
      }
    }
    return new TopicReport(name, counts, led, bytes);
  }

  void writeTo(StringBuilder text) {
    counts.writeTo(text.append(name)).append(' ').append(led).append(' ').append(ledBytes);
  }

  static TopicReport parse(Words words) {
    return new TopicReport(words.text(), Counts.parse(words), words.smallNumber(), words.number());
  }
}

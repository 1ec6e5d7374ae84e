package io.millrace.console.report;

import io.millrace.replication.traffic.TrafficTotals;
import java.util.ArrayList;
import java.util.List;

/// What clients have written to a broker and read from it since its start. Replication is left out,
/// so that sums over brokers count each byte once.
///
/// ```
/// STARTED_MS SAMPLES
/// UPTIME_MS RECORDS IN OUT              for each sample
/// TOPIC RECORDS IN OUT LED LED_BYTES    for each topic
/// ```
///
/// @param startedMs tells one run of the broker from the next
/// @param samples one a minute for the last hour, then one of this moment
/// @param topics those with a replica there. Each is made when it is read, and nobody keeps it.
public record TrafficReport(long startedMs, List<Sample> samples, Iterable<TopicReport> topics) {

  /// All topics at one moment.
  public record Sample(long uptimeMs, Counts counts) {}

  /// Records and bytes that were written, and bytes that were read.
  public record Counts(long records, long in, long out) {

    static Counts of(TrafficTotals totals) {
      return new Counts(totals.recordsIn(), totals.bytesIn(), totals.bytesOut());
    }

    StringBuilder writeTo(StringBuilder text) {
      return text.append(' ').append(records).append(' ').append(in).append(' ').append(out);
    }

    static Counts parse(Words words) {
      return new Counts(words.number(), words.number(), words.number());
    }
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(startedMs + " " + samples.size());
    for (Sample sample : samples) {
      lines.add(sample.counts.writeTo(new StringBuilder().append(sample.uptimeMs)).toString());
    }
    StringBuilder line = new StringBuilder();
    for (TopicReport topic : topics) {
      line.setLength(0);
      topic.writeTo(line);
      lines.add(line.toString());
    }
    return lines;
  }

  static TrafficReport parse(List<String> lines) {
    Words head = new Words(lines.getFirst());
    long startedMs = head.number();
    int firstTopic = 1 + head.smallNumber();
    List<Sample> samples =
        lines.subList(1, firstTopic).stream()
            .map(Words::new)
            .map(words -> new Sample(words.number(), Counts.parse(words)))
            .toList();
    List<String> topics = lines.subList(firstTopic, lines.size());
    return new TrafficReport(
        startedMs, samples, () -> topics.stream().map(TopicReport::parse).iterator());
  }
}

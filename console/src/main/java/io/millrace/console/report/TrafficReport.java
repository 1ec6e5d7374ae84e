package io.millrace.console.report;

import io.millrace.replication.traffic.TrafficTotals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What clients have written to a broker and read from it since its start. Replication is left out,
/// so that sums over brokers count each byte once.
///
/// ```
/// STARTED_MS SAMPLES
/// UPTIME_MS RECORDS IN OUT    for each sample
/// TOPIC RECORDS IN OUT        for each topic
/// ```
///
/// @param startedMs tells one run of the broker from the next
/// @param samples one a minute for the last hour, then one of this moment
/// @param topics those with a replica there
public record TrafficReport(long startedMs, List<Sample> samples, Map<String, Counts> topics) {

  /// All topics at one moment.
  public record Sample(long uptimeMs, Counts counts) {}

  /// Records and bytes that were written, and bytes that were read.
  public record Counts(long records, long in, long out) {

    static Counts of(TrafficTotals totals) {
      return new Counts(totals.recordsIn(), totals.bytesIn(), totals.bytesOut());
    }

    private String line(Object name) {
      return name + " " + records + " " + in + " " + out;
    }
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(startedMs + " " + samples.size());
    samples.forEach(sample -> lines.add(sample.counts.line(sample.uptimeMs)));
    topics.forEach((topic, counts) -> lines.add(counts.line(topic)));
    return lines;
  }

  static TrafficReport parse(List<String> lines) {
    String[] head = lines.getFirst().split(" ", -1);
    int sampleCount = Integer.parseInt(head[1]);
    List<Sample> samples = new ArrayList<>();
    Map<String, Counts> topics = HashMap.newHashMap(lines.size());
    for (String line : lines.subList(1, lines.size())) {
      String[] words = line.split(" ", -1);
      Counts counts =
          new Counts(Long.parseLong(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]));
      if (samples.size() < sampleCount) {
        samples.add(new Sample(Long.parseLong(words[0]), counts));
      } else {
        topics.put(words[0], counts);
      }
    }
    return new TrafficReport(Long.parseLong(head[0]), samples, topics);
  }
}

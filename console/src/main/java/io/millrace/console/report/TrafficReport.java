package io.millrace.console.report;

import io.millrace.replication.traffic.TrafficTotals;
import java.util.ArrayList;
import java.util.Iterator;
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

  /// Makes a report's text topic by topic, so that no collection has to copy an object for each.
  static final class Writer {
    private final StringBuilder topics = new StringBuilder();

    void add(TopicReport topic) {
      topic.writeTo(topics.append('\n'));
    }

    CharSequence finish(long startedMs, List<Sample> samples) {
      StringBuilder head = new StringBuilder().append(startedMs).append(' ').append(samples.size());
      for (Sample sample : samples) {
        sample.counts.writeTo(head.append('\n').append(sample.uptimeMs));
      }
      return topics.insert(0, head);
    }
  }

  static TrafficReport parse(String text) {
    Words words = new Words(text);
    long startedMs = words.number();
    List<Sample> samples = new ArrayList<>();
    for (int left = words.smallNumber(); left > 0; left--) {
      samples.add(new Sample(words.nextLine().number(), Counts.parse(words)));
    }
    return new TrafficReport(startedMs, samples, () -> topics(text, samples.size()));
  }

  private static Iterator<TopicReport> topics(String text, int samples) {
    Words words = new Words(text);
    for (int i = 0; i < samples; i++) {
      words.nextLine();
    }
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return words.hasNextLine();
      }

      @Override
      public TopicReport next() {
        return TopicReport.parse(words.nextLine());
      }
    };
  }
}

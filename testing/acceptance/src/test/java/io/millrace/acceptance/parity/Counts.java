package io.millrace.acceptance.parity;

import static java.util.stream.Collectors.joining;

import java.util.Comparator;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The harm that clients suffered in one run.
final class Counts {

  enum Metric {
    /// Records that were acknowledged or read, and are not stored.
    LOST,
    /// Stored copies after the first, and readable records of aborted transactions.
    DUPLICATED,
    /// Records that are stored after a later one of the same producer.
    REORDERED,
    /// Stored records that a group did not receive.
    SKIPPED,
    /// Deliveries of an offset to a group after the first.
    REPLAYED,
    /// Errors that reach the application, records without an outcome, and failed admin calls.
    ERRORS,
    /// Whole seconds during which one record waited for its acknowledgement or its delivery.
    STALLED_SECONDS
  }

  /// @param event its number, or 0 for the time before the first
  record Key(int event, String client, Metric metric) {}

  private final SortedMap<Key, Long> counts =
      new TreeMap<>(
          Comparator.comparingInt(Key::event)
              .thenComparing(Key::client)
              .thenComparing(Key::metric));

  private int lastEvent = Integer.MAX_VALUE;

  /// The inverse of [#toString].
  static Counts parse(String text) {
    var counts = new Counts();
    text.lines()
        .map(line -> line.split(" "))
        .forEach(it ->
            counts.add(
                new Key(Integer.parseInt(it[0]), it[1], Metric.valueOf(it[2])),
                Long.parseLong(it[3])));
    return counts;
  }

  /// The run has left out the later events, so their counts are unknown.
  Counts endingAfter(int event) {
    lastEvent = event;
    return this;
  }

  boolean covers(Key key) {
    return key.event <= lastEvent;
  }

  void add(Key key, long count) {
    counts.merge(key, count, Long::sum);
  }

  void addAll(Counts other) {
    other.counts.forEach(this::add);
  }

  long get(Key key) {
    return counts.getOrDefault(key, 0L);
  }

  Set<Key> keys() {
    return counts.keySet();
  }

  /// The sum of each metric, in one line.
  String totals() {
    return Stream.of(Metric.values()).map(it -> it + "=" + total(it)).collect(joining(" "));
  }

  private long total(Metric metric) {
    return keys().stream().filter(key -> key.metric == metric).mapToLong(this::get).sum();
  }

  @Override
  public String toString() {
    return keys().stream()
        .map(key -> key.event + " " + key.client + " " + key.metric + " " + get(key) + "\n")
        .collect(joining());
  }
}

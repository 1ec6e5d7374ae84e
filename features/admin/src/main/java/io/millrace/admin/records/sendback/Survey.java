package io.millrace.admin.records.sendback;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.TopicReader;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;

/// What is going to go back, counted before anything does.
///
/// @param ranges that were looked at; newer records are not part of it
/// @param counts by source and destination
/// @param homeless records that do not say where they came from
/// @param complete false where there are more than could be counted in a moment
/// @param resumes whether each range has stored progress
public record Survey(
    Map<Integer, TopicReader.Range> ranges,
    Map<Route, Long> counts,
    long homeless,
    boolean complete,
    boolean resumes) {

  private static final long PATIENCE_NANOS = 3_000_000_000L;
  private static final long STEP = 10_000;

  /// A header names each, and anybody may have written it.
  private static final int MOST_TOPICS = 1_000;

  public static Survey of(DeadLetters letters, Admin admin, TopicReader reader)
      throws CallFailure, IOException, InterruptedException {
    long startNanos = System.nanoTime();
    return of(letters, admin, reader, () -> System.nanoTime() - startNanos < PATIENCE_NANOS);
  }

  /// @param proceed asked before each step but the first
  public static Survey of(
      DeadLetters letters, Admin admin, TopicReader reader, BooleanSupplier proceed)
      throws CallFailure, IOException, InterruptedException {
    SentLetters sent = SentLetters.read(admin, letters);
    Map<Integer, TopicReader.Range> open = letters.open(reader, sent);
    boolean resumes = letters.again() || sent.knowsAll(open.keySet());
    Map<Route, Long> counts = new TreeMap<>(Route.ORDER);
    long[] homeless = {0};
    int steps = 0;
    for (TopicReader.Range range : open.values()) {
      for (long from = range.from(); from < range.until(); from += STEP) {
        if ((steps++ > 0 && !proceed.getAsBoolean()) || counts.size() > MOST_TOPICS) {
          return new Survey(open, counts, homeless[0], false, resumes);
        }
        long until = Math.min(range.until(), from + STEP);
        var step = new TopicReader.Range(range.partition(), from, until);
        reader.readWhole(
            step,
            letters.reach(),
            record -> {
              if (!sent.excludes(record) && letters.include(record)) {
                Route route = letters.route(record);
                if (route == null) {
                  homeless[0]++;
                } else {
                  counts.merge(route, 1L, Long::sum);
                }
              }
            });
      }
    }
    return new Survey(open, counts, homeless[0], true, resumes);
  }

  /// Expired progress cannot be distinguished from a first run.
  public Optional<String> repeatWarning() {
    return resumes || counts.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "No progress is stored for some of these records. They are repeated if they were sent"
                + " longer ago than offsets.retention.minutes");
  }

  public long total() {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }
}

package io.millrace.console.figures;

import org.jspecify.annotations.Nullable;

/// Rates and size of one topic, summed over its leaders. Belongs to the guard of [Traffic].
///
/// Each look changes it in place, and writes only numbers. The next collection would copy new
/// objects and scan around each written reference, for all topics. That pauses the node's clients.
final class TopicFigures {

  private static final double DAY_MS = 86_400_000;
  private static final long LEAST_GROWTH_MS = 60_000;
  private static final long MOST_GROWTH_MS = 3_600_000;

  private final History history = new History();
  private boolean hasRates;
  private double records;
  private double in;
  private double out;
  private long stored;

  private final Size now = new Size();
  private final Size before = new Size();

  /// From where the growth is counted.
  private final Size base = new Size();

  private static final class Size {
    long ms;
    long bytes;

    /// How many of them were counted.
    int partitions;

    void set(Size to) {
      ms = to.ms;
      bytes = to.bytes;
      partitions = to.partitions;
    }
  }

  void beginLook() {
    hasRates = false;
    records = 0;
    in = 0;
    out = 0;
    stored = 0;
    before.set(now);
    now.bytes = 0;
    now.partitions = 0;
  }

  void addRates(Rates more) {
    hasRates = true;
    records += more.records();
    in += more.in();
    out += more.out();
  }

  void addSize(int partitions, long bytes, long storedRecords) {
    stored += storedRecords;
    now.partitions += partitions;
    now.bytes += bytes;
  }

  /// Partitions that come and go with their broker are no growth.
  void endLook(long lookedMs, long nowMs) {
    now.ms = nowMs;
    if (before.partitions != now.partitions) {
      base.set(now);
    } else if (nowMs - base.ms > MOST_GROWTH_MS) {
      base.set(before);
    }
    if (hasRates) {
      history.add(lookedMs, nowMs, in, out);
    }
  }

  TopicTraffic traffic() {
    long ms = now.ms - base.ms;
    return new TopicTraffic(
        hasRates ? new Rates(records, in, out) : null,
        now.bytes,
        ms >= LEAST_GROWTH_MS ? (long) ((now.bytes - base.bytes) * (DAY_MS / ms)) : null);
  }

  @Nullable Long recordCount(int partitions) {
    return covers(partitions) ? stored : null;
  }

  boolean covers(int partitions) {
    return now.partitions == partitions;
  }

  Flow flow() {
    return history.flow(now.ms, "bytes");
  }
}

package io.millrace.console.figures;

import org.jspecify.annotations.Nullable;

/// Rates and size of one topic, summed over its leaders. Belongs to the guard of [Traffic].
///
/// Each look changes it in place. New objects for all topics would be copied by the next
/// collection, which pauses the node's clients.
final class TopicFigures {

  private static final double DAY_MS = 86_400_000;
  private static final long LEAST_GROWTH_MS = 60_000;
  private static final long MOST_GROWTH_MS = 3_600_000;

  private final History history = new History();
  private @Nullable Rates rates;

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
    rates = null;
    before.set(now);
    now.bytes = 0;
    now.partitions = 0;
  }

  void addRates(Rates more) {
    rates = rates == null ? more : rates.plus(more);
  }

  void addSize(int partitions, long bytes) {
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
    if (rates != null) {
      history.add(lookedMs, nowMs, rates.in(), rates.out());
    }
  }

  TopicTraffic traffic() {
    boolean sized = now.partitions > 0;
    long ms = now.ms - base.ms;
    return new TopicTraffic(
        rates,
        sized ? now.bytes : null,
        sized && ms >= LEAST_GROWTH_MS ? (long) ((now.bytes - base.bytes) * (DAY_MS / ms)) : null);
  }

  Flow flow() {
    return history.flow(now.ms, "bytes");
  }
}

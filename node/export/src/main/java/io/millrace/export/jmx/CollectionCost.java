package io.millrace.export.jmx;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/// How long a collection took, and the pauses that follow. They grow only after two slow
/// collections in a row, because the first one loads classes, and any may meet a stall.
///
/// @param busyNanos the part after the node had responded
record CollectionCost(long totalNanos, long busyNanos) {
  static final CollectionCost NONE = new CollectionCost(0, 0);

  private static final long MIN_FRESH_NANOS = MILLISECONDS.toNanos(500);
  private static final long MIN_PERIOD_NANOS = SECONDS.toNanos(5);
  private static final long MAX_PERIOD_NANOS = SECONDS.toNanos(60);

  /// For how long readers accept the values.
  long freshNanos(CollectionCost previous) {
    return Math.max(MIN_FRESH_NANOS, 10 * Math.min(busyNanos, previous.busyNanos));
  }

  /// When the next collection is due without a reader.
  long periodNanos(CollectionCost previous) {
    return Math.clamp(
        20 * Math.min(totalNanos, previous.totalNanos), MIN_PERIOD_NANOS, MAX_PERIOD_NANOS);
  }
}

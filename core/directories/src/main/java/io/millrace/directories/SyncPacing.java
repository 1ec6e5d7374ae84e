package io.millrace.directories;

/// Decides when a journal may sync again. Belongs to the journal's loop.
///
/// An idle directory syncs at once. The more small appends have shared a sync, the longer the next
/// one gathers further appends, since they show that many clients write. A single client that waits
/// for each acknowledgement is hardly delayed, and neither are large appends.
final class SyncPacing {

  /// Bounds the syncs of a directory at 4,000 a second.
  private static final long MIN_INTERVAL_NANOS = 250_000;

  /// A fifth of the latency budget of 10 ms.
  private static final long MAX_INTERVAL_NANOS = 2_000_000;

  private static final long NANOS_PER_FURTHER_APPEND = 2_000_000;

  /// The cost of a larger append is mostly its bytes, so waiting would save little.
  private static final int MAX_SMALL_APPEND_BYTES = 8 << 10;

  /// The weight of the latest sync in [#furtherAppends].
  private static final double SMOOTHING = 0.125;

  /// The average number of small appends that have shared a sync with another.
  private double furtherAppends;

  private long nextSyncNanos;
  private boolean hasSynced;

  void onSync(long startNanos, int appends, int bytes) {
    boolean small = bytes <= (long) appends * MAX_SMALL_APPEND_BYTES;
    double enough = 2.0 * MAX_INTERVAL_NANOS / NANOS_PER_FURTHER_APPEND;
    furtherAppends += SMOOTHING * ((small ? Math.min(appends - 1, enough) : 0) - furtherAppends);
    long interval = (long) (furtherAppends * NANOS_PER_FURTHER_APPEND);
    nextSyncNanos = startNanos + Math.clamp(interval, MIN_INTERVAL_NANOS, MAX_INTERVAL_NANOS);
    hasSynced = true;
  }

  /// Whether another append is likely to arrive before the next sync is due.
  boolean isBusy() {
    return furtherAppends * NANOS_PER_FURTHER_APPEND >= MAX_INTERVAL_NANOS;
  }

  long delayNanos(long nowNanos) {
    return hasSynced ? Math.max(0, nextSyncNanos - nowNanos) : 0;
  }
}

package io.millrace.directories;

/// Decides when a journal may sync again. Belongs to the journal's loop.
///
/// An idle directory syncs at once. The more small appends have shared a sync, the longer the next
/// one gathers further appends, since they show that many clients write. A single client that waits
/// for each acknowledgement is hardly delayed, and neither are large appends.
///
/// A write to several leaders reaches each directory in parts: its own, and then those of the other
/// leaders. The later parts would miss the sync by a moment, and wait for two. While that is usual
/// on a slow disk, an idle directory waits a fraction of a sync for them.
final class SyncPacing {

  /// Bounds the syncs of a directory at 4,000 a second.
  private static final long MIN_INTERVAL_NANOS = 250_000;

  /// A fifth of the latency budget of 10 ms.
  private static final long MAX_INTERVAL_NANOS = 2_000_000;

  private static final long NANOS_PER_FURTHER_APPEND = 2_000_000;

  /// The cost of a larger append is mostly its bytes, so waiting would save little.
  private static final int MAX_SMALL_APPEND_BYTES = 8 << 10;

  /// The wait for the later parts of a write is at most so long, and a quarter of a sync.
  private static final long MAX_BURST_NANOS = 1_000_000;

  /// From this share of bursts on, the saved syncs outweigh the waits.
  private static final double MIN_BURST_SHARE = 0.3;

  /// After so many syncs without a pause, the bursts of earlier pauses no longer matter.
  private static final int BUSY_SYNCS = 8;

  /// The weight of the latest value in an average.
  private static final double SMOOTHING = 0.125;

  /// The average number of small appends that have shared a sync with another.
  private double furtherAppends;

  /// The share of idle periods that ended with appends in quick succession.
  private double burstShare;

  private double syncNanos;
  private long syncsSinceWake;
  private long nextSyncNanos;
  private boolean hasSynced;

  /// An append has ended an idle period.
  ///
  /// @param previousGapNanos from the end of the previous idle period to the next append
  void onWake(long nowNanos, long previousGapNanos) {
    burstShare += SMOOTHING * ((previousGapNanos < burstNanos() ? 1 : 0) - burstShare);
    syncsSinceWake = 0;
    if (awaitsBursts()) {
      nextSyncNanos = Math.max(nextSyncNanos, nowNanos + burstNanos());
    }
  }

  /// Whether the directory is often idle, and then waits for the rest of a burst.
  boolean awaitsBursts() {
    return burstShare > MIN_BURST_SHARE
        && burstNanos() >= MIN_INTERVAL_NANOS
        && syncsSinceWake < BUSY_SYNCS;
  }

  private long burstNanos() {
    return Math.min((long) syncNanos / 4, MAX_BURST_NANOS);
  }

  void onSync(long startNanos, long endNanos, int appends, int bytes) {
    syncNanos += SMOOTHING * (endNanos - startNanos - syncNanos);
    boolean small = bytes <= (long) appends * MAX_SMALL_APPEND_BYTES;
    double enough = 2.0 * MAX_INTERVAL_NANOS / NANOS_PER_FURTHER_APPEND;
    furtherAppends += SMOOTHING * ((small ? Math.min(appends - 1, enough) : 0) - furtherAppends);
    long interval = (long) (furtherAppends * NANOS_PER_FURTHER_APPEND);
    nextSyncNanos = startNanos + Math.clamp(interval, MIN_INTERVAL_NANOS, MAX_INTERVAL_NANOS);
    hasSynced = true;
    syncsSinceWake++;
  }

  /// Whether another append is likely to arrive before the next sync is due.
  boolean isBusy() {
    return furtherAppends * NANOS_PER_FURTHER_APPEND >= MAX_INTERVAL_NANOS;
  }

  long delayNanos(long nowNanos) {
    return hasSynced ? Math.max(0, nextSyncNanos - nowNanos) : 0;
  }
}

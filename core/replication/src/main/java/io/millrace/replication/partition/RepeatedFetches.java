package io.millrace.replication.partition;

import org.jspecify.annotations.Nullable;

/// Detects offsets that consumers fetch repeatedly. Records are sent without being read, so a
/// repetition is the broker's only sign of a checksum failure in a client.
///
/// A direct-mapped table, so that other consumers do not hide a stuck one. Under the partition's
/// guard.
final class RepeatedFetches {
  private static final int SLOTS = 17;
  private static final int THRESHOLD = 3;
  private static final long RECHECK_NANOS = 10_000_000_000L;

  private final long[] offsets = new long[SLOTS];
  private final int[] counts = new int[SLOTS];
  private final long[] nextCheckNanos = new long[SLOTS];

  private @Nullable RepeatedFetches stops;
  private long latest = -1;
  private long beforeLatest = -1;

  /// Also detects a consumer that restarts far before the batch at which it fails, and so displaces
  /// its own entries. Its last fetch may be a prefetch, so the one before counts.
  ///
  /// @return the offset to verify now, or -1
  long suspectAfter(long offset, long nowNanos) {
    long stop = offset < beforeLatest && beforeLatest < latest ? beforeLatest : -1;
    beforeLatest = latest;
    latest = offset;
    if (stop >= 0) {
      if (stops == null) {
        stops = new RepeatedFetches();
      }
      if (stops.onFetch(stop, nowNanos)) {
        return stop;
      }
    }
    return onFetch(offset, nowNanos) ? offset : -1;
  }

  /// @return whether the batches at this offset should be verified now
  boolean onFetch(long offset, long nowNanos) {
    int slot = Math.floorMod(offset, SLOTS);
    if (offsets[slot] != offset || counts[slot] == 0) {
      offsets[slot] = offset;
      counts[slot] = 0;
      nextCheckNanos[slot] = nowNanos;
    }
    counts[slot] = Math.min(THRESHOLD, counts[slot] + 1);
    if (counts[slot] < THRESHOLD || nowNanos - nextCheckNanos[slot] < 0) {
      return false;
    }
    counts[slot] = 1;
    nextCheckNanos[slot] = nowNanos + RECHECK_NANOS;
    return true;
  }
}

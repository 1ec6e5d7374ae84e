package io.millrace.runtime.real;

import io.millrace.runtime.LoopLoad;

/// Measures a [LoopLoad]. The loop records, and any thread reads.

final class LoadMeter {
  private static final long WINDOW_NANOS = 10_000_000_000L;

  private volatile LoopLoad load = LoopLoad.IDLE;
  private long windowStartNanos;
  private long busyNanos;
  private long longestNanos;

  LoadMeter(long nowNanos) {
    windowStartNanos = nowNanos;
  }

  void onTurn(long startNanos, long endNanos) {
    busyNanos += endNanos - startNanos;
    longestNanos = Math.max(longestNanos, endNanos - startNanos);
    if (endNanos - windowStartNanos >= WINDOW_NANOS) {
      load =
          new LoopLoad(
              (double) busyNanos / (endNanos - windowStartNanos), longestNanos / 1_000_000);
      windowStartNanos = endNanos;
      busyNanos = 0;
      longestNanos = 0;
    }
  }

  LoopLoad load() {
    return load;
  }
}

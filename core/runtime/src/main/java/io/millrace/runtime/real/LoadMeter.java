package io.millrace.runtime.real;

import io.millrace.runtime.LoopLoad;

/// Measures a loop's [LoopLoad], which any thread reads, and its recent utilization.
final class LoadMeter {
  private static final long WINDOW_NANOS = 10_000_000_000L;
  private static final long SHORT_WINDOW_NANOS = 100_000_000;

  private volatile LoopLoad load = LoopLoad.IDLE;
  private long windowStartNanos;
  private long busyNanos;
  private long longestNanos;
  private long shortWindowStartNanos;
  private long shortBusyNanos;
  private double utilization;

  LoadMeter(long nowNanos) {
    windowStartNanos = nowNanos;
    shortWindowStartNanos = nowNanos;
  }

  void onTurn(long startNanos, long endNanos) {
    shortBusyNanos += endNanos - startNanos;
    if (endNanos - shortWindowStartNanos >= SHORT_WINDOW_NANOS) {
      utilization = (double) shortBusyNanos / (endNanos - shortWindowStartNanos);
      shortWindowStartNanos = endNanos;
      shortBusyNanos = 0;
    }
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

  double utilization() {
    return utilization;
  }

  LoopLoad load() {
    return load;
  }
}

package io.millrace.server.disk;

import io.millrace.directories.health.HoldDown;
import java.util.Arrays;

/// How late the timers of an otherwise idle thread run. The median ignores single pauses.
final class SchedulingDelay {
  private static final int SAMPLES = 40;
  private static final long UNUSUAL_NANOS = 10_000_000;
  private static final long SLOW_NANOS = 50_000_000;

  private final long[] delays = new long[SAMPLES];
  private final HoldDown slow = new HoldDown();
  private int next;
  private long recentNanos;
  private long sustainedNanos;

  void onTimer(long delayNanos, long nowNanos) {
    delays[next] = delayNanos;
    next = (next + 1) % SAMPLES;
    long[] sorted = delays.clone();
    Arrays.sort(sorted);
    long median = sorted[SAMPLES / 2];
    // The upper quartile rises first, so peers that slow down together see each other in time.
    recentNanos = sorted[3 * SAMPLES / 4];
    slow.update(median >= SLOW_NANOS, nowNanos);
    if (median >= SLOW_NANOS) {
      sustainedNanos = median;
    }
  }

  long recentNanos() {
    return recentNanos < UNUSUAL_NANOS ? 0 : recentNanos;
  }

  long sustainedNanos() {
    return slow.isActive() ? sustainedNanos : 0;
  }
}

package io.millrace.admin.records.read;

import java.time.Duration;

/// What this node reads for browsers, held to a rate, so that producers and consumers do not feel
/// it. A short reading is never held back. Thread-safe.
public final class ReadPace {

  /// For programs of their own, which burden no node's process.
  public static final ReadPace UNLIMITED = new ReadPace(1L << 50);

  /// So much may be read at once after a quiet time.
  private static final long BURST_NANOS = 2_000_000_000L;

  private final long bytesPerSecond;
  private long paidUntilNanos;

  public ReadPace(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
    this.paidUntilNanos = System.nanoTime() - BURST_NANOS;
  }

  /// After so many bytes were read. Waits where they were too many.
  public void spent(long bytes) throws InterruptedException {
    long pause = pauseNanos(System.nanoTime(), bytes);
    if (pause > 0) {
      Thread.sleep(Duration.ofNanos(pause));
    }
  }

  synchronized long pauseNanos(long nowNanos, long bytes) {
    if (nowNanos - paidUntilNanos > BURST_NANOS) {
      paidUntilNanos = nowNanos - BURST_NANOS;
    }
    paidUntilNanos += (long) (bytes * 1e9 / bytesPerSecond);
    return paidUntilNanos - nowNanos;
  }
}

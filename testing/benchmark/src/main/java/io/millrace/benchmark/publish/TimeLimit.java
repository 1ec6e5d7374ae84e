package io.millrace.benchmark.publish;

import java.time.Duration;

/// Interrupts the thread that has created it when the time is over, and again every second, so that
/// the clean-up after the first interruption cannot hang either.
final class TimeLimit implements AutoCloseable {
  private static final Duration REPEAT = Duration.ofSeconds(1);

  private final Thread limited = Thread.currentThread();
  private final Thread timer;
  private boolean isClosed;
  private boolean hasExpired;

  TimeLimit(Duration limit) {
    timer = Thread.ofPlatform().daemon().name("time-limit").start(() -> watch(limit));
  }

  private void watch(Duration limit) {
    try {
      Thread.sleep(limit);
      while (expire()) {
        Thread.sleep(REPEAT);
      }
    } catch (InterruptedException _) {
      // Closed.
    }
  }

  private synchronized boolean expire() {
    if (!isClosed) {
      hasExpired = true;
      limited.interrupt();
    }
    return !isClosed;
  }

  synchronized boolean hasExpired() {
    return hasExpired;
  }

  /// Also clears the thread's interrupt.
  @Override
  public synchronized void close() {
    isClosed = true;
    timer.interrupt();
    var _ = Thread.interrupted();
  }
}

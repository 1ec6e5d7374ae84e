package io.millrace.export.jmx;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

/// Lets readers of old values request a collection, and wait briefly for it. A monitor.
final class Freshness {

  /// Per collection, not per read, so a slow collection delays a scrape of all MBeans only once.
  private static final long MAX_WAIT_NANOS = 1_000_000_000L;

  private boolean collecting = true;
  private long collections;
  private long freshUntilNanos;
  private long waitUntilNanos = System.nanoTime();

  synchronized void beforeRead() {
    if (!collecting) {
      if (System.nanoTime() - freshUntilNanos < 0) {
        return;
      }
      begin();
    }
    long awaited = collections;
    try {
      while (collections == awaited && waitUntilNanos - System.nanoTime() > 0) {
        NANOSECONDS.timedWait(this, waitUntilNanos - System.nanoTime());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Ends a collection, and returns when the next one is due.
  ///
  /// @param freshNanos for how long readers accept the values
  /// @param periodNanos when the next collection is due without a reader
  synchronized void awaitDemand(long freshNanos, long periodNanos) throws InterruptedException {
    long now = System.nanoTime();
    collecting = false;
    collections++;
    freshUntilNanos = now + freshNanos;
    notifyAll();
    while (!collecting) {
      long leftNanos = now + periodNanos - System.nanoTime();
      if (leftNanos > 0) {
        NANOSECONDS.timedWait(this, leftNanos);
      } else {
        begin();
      }
    }
  }

  private void begin() {
    collecting = true;
    waitUntilNanos = System.nanoTime() + MAX_WAIT_NANOS;
    notifyAll();
  }
}

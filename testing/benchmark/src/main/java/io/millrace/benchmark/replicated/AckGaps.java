package io.millrace.benchmark.replicated;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/// The longest time between two acknowledgements of any partition. Any thread.
final class AckGaps {
  private final long[] lastNanos;
  private long longestNanos;

  AckGaps(int partitions) {
    this.lastNanos = new long[partitions];
    Arrays.fill(lastNanos, System.nanoTime());
  }

  synchronized void acknowledge(int partition) {
    long now = System.nanoTime();
    longestNanos = Math.max(longestNanos, now - lastNanos[partition]);
    lastNanos[partition] = now;
  }

  /// The longest gap so far, which is forgotten; one that is open counts with the next.
  synchronized long takeMs() {
    long longest = longestNanos;
    longestNanos = 0;
    return TimeUnit.NANOSECONDS.toMillis(longest);
  }
}

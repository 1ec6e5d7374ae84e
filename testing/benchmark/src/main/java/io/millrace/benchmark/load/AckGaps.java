package io.millrace.benchmark.load;

import java.util.Arrays;

/// The longest time between two acknowledgements of the same partition. Thread-safe.
public final class AckGaps {
  private final long[] lastNanos;
  private Gap longest = new Gap(0, 0);

  public record Gap(long ms, long fromNanos) {}

  public AckGaps(int partitions, long nowNanos) {
    lastNanos = new long[partitions];
    Arrays.fill(lastNanos, nowNanos);
  }

  public synchronized void acknowledge(int partition, long nowNanos) {
    extend(lastNanos[partition], nowNanos);
    lastNanos[partition] = nowNanos;
  }

  private void extend(long fromNanos, long nowNanos) {
    long ms = (nowNanos - fromNanos) / 1_000_000;
    if (ms > longest.ms) {
      longest = new Gap(ms, fromNanos);
    }
  }

  /// The longest gap since the last call. One that is still open counts in full.
  public synchronized Gap take(long nowNanos) {
    Arrays.stream(lastNanos).forEach(last -> extend(last, nowNanos));
    Gap taken = longest;
    longest = new Gap(0, nowNanos);
    return taken;
  }

  public synchronized boolean allAcknowledgedSince(long nanos) {
    return Arrays.stream(lastNanos).allMatch(last -> last - nanos > 0);
  }
}

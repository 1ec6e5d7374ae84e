package io.millrace.toolkit.load;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/// The longest time between two acknowledgements of each partition. Thread-safe.
public final class AckGaps {
  private final long[] lastNanos;
  private final Gap[] longest;

  public record Gap(long ms, long fromNanos) {}

  public AckGaps(int partitions, long nowNanos) {
    lastNanos = new long[partitions];
    longest = new Gap[partitions];
    Arrays.fill(lastNanos, nowNanos);
    Arrays.fill(longest, new Gap(0, nowNanos));
  }

  public synchronized void acknowledge(int partition, long nowNanos) {
    longest[partition] = longest(partition, nowNanos);
    lastNanos[partition] = nowNanos;
  }

  /// A gap that is still open counts in full.
  private Gap longest(int partition, long nowNanos) {
    long ms = (nowNanos - lastNanos[partition]) / 1_000_000;
    return ms > longest[partition].ms ? new Gap(ms, lastNanos[partition]) : longest[partition];
  }

  /// The longest gap of each partition since the last [#reset].
  public synchronized long[] millis(long nowNanos) {
    return IntStream.range(0, longest.length).mapToLong(it -> longest(it, nowNanos).ms).toArray();
  }

  /// Returns the longest gap of any partition, and resets.
  public synchronized Gap take(long nowNanos) {
    Gap taken =
        IntStream.range(0, longest.length)
            .mapToObj(it -> longest(it, nowNanos))
            .max(Comparator.comparingLong(Gap::ms))
            .orElseThrow();
    reset(nowNanos);
    return taken;
  }

  /// Forgets the gaps that have ended.
  public synchronized void reset(long nowNanos) {
    Arrays.fill(longest, new Gap(0, nowNanos));
  }

  public synchronized boolean allAcknowledgedSince(long nanos) {
    return Arrays.stream(lastNanos).allMatch(last -> last - nanos > 0);
  }
}

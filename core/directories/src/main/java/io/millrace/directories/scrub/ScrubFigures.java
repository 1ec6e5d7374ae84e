package io.millrace.directories.scrub;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// What the scrub of this process has done, for monitoring. Thread-safe.
public final class ScrubFigures {

  private final LongAdder batches = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final AtomicLong passes = new AtomicLong();
  private final LongAdder corrupt = new LongAdder();
  private final LongAdder repaired = new LongAdder();
  private final LongAdder indexes = new LongAdder();

  void onRead(long moreBatches, long moreBytes) {
    batches.add(moreBatches);
    bytes.add(moreBytes);
  }

  void onPasses(long total) {
    passes.accumulateAndGet(total, Math::max);
  }

  void onCorrupt() {
    corrupt.increment();
  }

  void onIndexMended() {
    indexes.increment();
  }

  /// A corrupt range is whole again.
  public void onRepaired() {
    repaired.increment();
  }

  public long batches() {
    return batches.sum();
  }

  public long bytes() {
    return bytes.sum();
  }

  /// Passes over all logs that came to their end.
  public long passes() {
    return passes.get();
  }

  /// Ranges found corrupt; one that is found again counts once a process and log.
  public long corrupt() {
    return corrupt.sum();
  }

  public long repaired() {
    return repaired.sum();
  }

  /// Segments whose indexes were made anew.
  public long indexes() {
    return indexes.sum();
  }
}

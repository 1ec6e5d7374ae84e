package io.millrace.toolkit.load.client;

import io.millrace.toolkit.load.wire.LoadRecord;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntUnaryOperator;

/// Checks that one consumer gets each producer's records for one partition once and in order.
final class SequenceCheck {
  private final int partition;
  private final int[] nextSequence;

  /// Records that a later one has overtaken, and that have not arrived since.
  private final Set<Gap> gaps = new HashSet<>();

  private long duplicated;
  private long reordered;
  private long corrupt;

  private record Gap(int producer, int sequence) {}

  SequenceCheck(int partition, int producers) {
    this.partition = partition;
    nextSequence = new int[producers];
  }

  /// Returns whether the record belongs here and has arrived for the first time.
  boolean onRecord(LoadRecord record) {
    int producer = record.producer;
    if (record.partition != partition || producer < 0 || producer >= nextSequence.length) {
      corrupt++;
      return false;
    }
    if (record.sequence - nextSequence[producer] >= 0) {
      for (int skipped = nextSequence[producer]; skipped != record.sequence; skipped++) {
        gaps.add(new Gap(producer, skipped));
      }
      nextSequence[producer] = record.sequence + 1;
      return true;
    }
    if (gaps.remove(new Gap(producer, record.sequence))) {
      reordered++;
      return true;
    }
    duplicated++;
    return false;
  }

  void onCorrupt() {
    corrupt++;
  }

  /// @param acknowledged the number of acknowledged records of each producer
  /// @param isAtEnd whether the partition is known to have no further acknowledged record
  Verdict verdict(IntUnaryOperator acknowledged, boolean isAtEnd) {
    long tail = 0;
    for (int producer = 0; producer < nextSequence.length; producer++) {
      tail += Math.max(0, acknowledged.applyAsInt(producer) - nextSequence[producer]);
    }
    // A corrupt record is also missing from its sequence.
    long lost = Math.max(0, gaps.size() + (isAtEnd ? tail : 0) - corrupt);
    return new Verdict(0, lost, duplicated, reordered, corrupt, isAtEnd ? 0 : tail);
  }
}

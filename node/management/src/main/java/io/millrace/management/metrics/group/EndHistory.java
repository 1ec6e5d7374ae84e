package io.millrace.management.metrics.group;

import java.util.Arrays;
import java.util.OptionalLong;

/// Where a partition ended at which time, as far as somebody looked; from that, how long ago a
/// record was written. Between two looks the partition is taken to have grown evenly.
///
/// The time before the first look is filled in from the records' timestamps, in steps that double.
///
/// Keeps [#MOST] ends. When there are more, every other one of the older half goes: the further
/// back, the coarser. One thread at a time.
final class EndHistory {

  static final int MOST = 32;

  private static final long FIRST_STEP_MS = 2_000;
  private static final long FURTHEST_MS = 45 * 86_400_000L;

  private long[] ends = new long[4];

  // When each end was seen first and last.
  private long[] firstMs = new long[4];
  private long[] lastMs = new long[4];
  private int size;

  /// All records below the first end were written before this time.
  private long olderMs;

  void note(long end, long nowMs) {
    if (size > 0 && end < ends[size - 1]) {
      // Another log of the same name, or records that were lost.
      size = 0;
    }
    if (size > 0 && end == ends[size - 1]) {
      lastMs[size - 1] = nowMs;
      return;
    }
    if (size == 0) {
      olderMs = nowMs;
    }
    makeRoom();
    set(size++, end, nowMs, nowMs);
  }

  /// The time to ask for next, so that `offset` gets its age; empty where nothing is to be learnt.
  OptionalLong stepBack(long offset, long nowMs) {
    return size == 0 || offset >= ends[0] || nowMs - firstMs[0] >= FURTHEST_MS
        ? OptionalLong.empty()
        : OptionalLong.of(firstMs[0] - Math.max(FIRST_STEP_MS, nowMs - firstMs[0]));
  }

  /// Takes the answer to a [#stepBack].
  ///
  /// @param first the first record of that time or later
  void noteEarlier(long askedMs, Place first) {
    if (size == 0 || askedMs >= firstMs[0]) {
      return;
    }
    if (first.offset() >= 0 && first.offset() < ends[0]) {
      olderMs = Math.clamp(first.timestampMs(), askedMs, firstMs[0]);
      makeRoom();
      for (int i = size++; i > 0; i--) {
        set(i, ends[i - 1], firstMs[i - 1], lastMs[i - 1]);
      }
      set(0, first.offset(), askedMs, olderMs);
    } else {
      // Nothing older came since then, or it is deleted. Only an empty answer proves the former.
      olderMs = first.offset() < 0 ? askedMs : olderMs;
      firstMs[0] = askedMs;
    }
  }

  private void set(int index, long end, long sinceMs, long untilMs) {
    ends[index] = end;
    firstMs[index] = sinceMs;
    lastMs[index] = untilMs;
  }

  private void makeRoom() {
    if (size == MOST) {
      thinOut();
    }
    if (size == ends.length) {
      ends = Arrays.copyOf(ends, 2 * size);
      firstMs = Arrays.copyOf(firstMs, 2 * size);
      lastMs = Arrays.copyOf(lastMs, 2 * size);
    }
  }

  private void thinOut() {
    int kept = 0;
    for (int i = 0; i < size; i++) {
      if (i >= size / 2 || i % 2 == 0) {
        set(kept++, ends[i], firstMs[i], lastMs[i]);
      }
    }
    size = kept;
  }

  /// How long ago the record at `offset` was written: 0 where there is none yet, and at least so
  /// much where it lies before all known ends.
  long ageMs(long offset, long nowMs) {
    if (size == 0 || offset >= ends[size - 1]) {
      return 0;
    }
    int next = size - 1;
    while (next > 0 && ends[next - 1] > offset) {
      next--;
    }
    if (next == 0) {
      return Math.max(0, nowMs - olderMs);
    }
    double share = (double) (offset - ends[next - 1]) / (ends[next] - ends[next - 1]);
    double writtenMs = lastMs[next - 1] + share * (firstMs[next] - lastMs[next - 1]);
    return Math.max(0, nowMs - Math.round(writtenMs));
  }
}

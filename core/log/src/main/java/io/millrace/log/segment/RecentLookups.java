package io.millrace.log.segment;

import io.millrace.log.segment.SegmentSearch.Found;
import org.jspecify.annotations.Nullable;

/// The last answers that a segment's files gave. Consumers that read the same old records ask for
/// the same offsets, one after the other, and only the first of them reads index and headers.
final class RecentLookups {

  /// Consumers may be so many fetches apart.
  private static final int CAPACITY = 32;

  private final long[] offsets = new long[CAPACITY];
  private final @Nullable Found[] batches = new Found[CAPACITY];
  private int next;

  @Nullable Found get(long offset) {
    for (int i = 0; i < CAPACITY; i++) {
      if (offsets[i] == offset && batches[i] != null) {
        return batches[i];
      }
    }
    return null;
  }

  void put(long offset, Found batch) {
    offsets[next] = offset;
    batches[next] = batch;
    next = (next + 1) % CAPACITY;
  }
}

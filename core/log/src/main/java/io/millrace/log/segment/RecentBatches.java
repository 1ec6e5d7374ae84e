package io.millrace.log.segment;

/// Where the newest batches of the active segment lie, so that a reader near the log's end is
/// served without touching a file.
///
/// A ring, which starts with room for 128 batches at most. It doubles when it has missed a batch
/// within the last [Segment#RECENT_BYTES], up to [#MAX_BYTES] of heap. So it follows readers that
/// fall behind under load, and stays small in all other logs.
public final class RecentBatches {

  private static final int INITIAL_LIMIT = 128;
  private static final int MAX_BYTES = 32 << 10;
  private static final long[] EMPTY = {};

  private final long baseOffset;

  /// Each has the last offset less the base offset (32 bits), and the position (32). The length is
  /// a power of two.
  private long[] ring = EMPTY;

  private int limit = INITIAL_LIMIT;
  private int first;
  private int count;

  /// Where the newest batch ends. The batches lie without gaps.
  private int end;

  /// Nothing at or above this offset, and below the ring's end, is missing from the ring.
  private long coveredFrom;

  RecentBatches(long baseOffset) {
    this.baseOffset = baseOffset;
  }

  void add(long firstOffset, long lastOffset, int position, int size) {
    if (count == 0 || position != end) {
      count = 0;
      coveredFrom = firstOffset;
    }
    if (count == limit) {
      coveredFrom = lastOffset(0) + 1;
      first = slot(1);
      count--;
    } else if (count == ring.length) {
      resize(Math.max(2, 2 * count));
    }
    ring[slot(count++)] = (lastOffset - baseOffset) << Integer.SIZE | position;
    end = position + size;
  }

  private void resize(int capacity) {
    long[] resized = new long[capacity];
    for (int i = 0; i < count; i++) {
      resized[i] = ring[slot(i)];
    }
    ring = resized;
    first = 0;
  }

  /// A reader wanted a recent batch that is no longer here.
  void onMiss() {
    if (count == limit && limit < MAX_BYTES / Long.BYTES) {
      limit *= 2;
    }
  }

  /// The index of the batch that `offset` falls into, -1 when the ring does not reach it.
  public int indexOf(long offset) {
    if (count == 0 || offset < coveredFrom || offset > lastOffset(count - 1)) {
      return -1;
    }
    if (count == 1 || offset > lastOffset(count - 2)) {
      return count - 1;
    }
    int low = 0;
    for (int high = count - 2; low < high; ) {
      int middle = (low + high) >>> 1;
      if (lastOffset(middle) >= offset) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  public long lastOffset(int index) {
    return baseOffset + (ring[slot(index)] >>> Integer.SIZE);
  }

  public int position(int index) {
    return (int) ring[slot(index)];
  }

  int size(int index) {
    return (index + 1 == count ? end : position(index + 1)) - position(index);
  }

  private int slot(int index) {
    return (first + index) & (ring.length - 1);
  }

  /// Gives back a ring that has grown, when the log is idle.
  void shrink() {
    if (limit > INITIAL_LIMIT) {
      clear();
    }
  }

  void clear() {
    ring = EMPTY;
    limit = INITIAL_LIMIT;
    first = 0;
    count = 0;
  }
}

package io.millrace.runtime.cache;

import java.nio.ByteBuffer;

/// Locates a file's latest small appends in the [WriteRing]s, so that readers at its end need no
/// system call. It holds only bytes that were written successfully. Thread-safe.
///
/// It starts with room for 16 appends, and doubles when a reader has missed bytes within the last
/// [#MAX_SPAN_BYTES] that a ring may still have. So the rings' bytes bound it, not a count.
///
/// Invariant: the entries cover the positions up to [#end] without a gap.
public final class TailCache {
  /// Above this, a system call costs little beside the copy.
  private static final int MAX_APPEND_BYTES = 8 << 10;

  /// A reader that retries after a checksum error gets the file's bytes after this time.
  static final long MAX_AGE_NANOS = 200_000_000;

  static final int INITIAL_ENTRIES = 16;
  private static final int MAX_SPAN_BYTES = 1 << 20;

  /// 40 KiB of heap, for the span in appends of 512 bytes.
  private static final int MAX_ENTRIES = MAX_SPAN_BYTES / 512;

  private WriteRing[] rings = new WriteRing[INITIAL_ENTRIES];
  private long[] addresses = new long[INITIAL_ENTRIES];
  private long[] positions = new long[INITIAL_ENTRIES];
  private int oldest;
  private int count;
  private long addedNanos;
  private volatile long end;

  /// Notes that `src[index, index + length)` was written at `position`. On the ring's loop.
  public synchronized void add(
      WriteRing ring, ByteBuffer src, int index, int length, long position, long nowNanos) {
    if (length > MAX_APPEND_BYTES) {
      return;
    }
    if (position != end) {
      count = 0;
    } else if (count == rings.length) {
      oldest = slot(1);
      count--;
    }
    int slot = slot(count++);
    rings[slot] = ring;
    addresses[slot] = ring.add(src, index, length);
    positions[slot] = position;
    addedNanos = nowNanos;
    end = position + length;
  }

  /// The file is about to change at or after `position`. Writers take turns, so an append needs no
  /// lock here.
  public void invalidate(long position) {
    if (position < end) {
      synchronized (this) {
        count = 0;
      }
    }
  }

  /// Fills `dst`.
  ///
  /// @return false if a part is missing; `dst` then keeps its position, with arbitrary content
  public synchronized boolean read(ByteBuffer dst, long position, long nowNanos) {
    long limit = position + dst.remaining();
    if (count == 0 || limit > end || nowNanos - addedNanos >= MAX_AGE_NANOS) {
      return false;
    }
    if (position < positions[oldest]) {
      maybeGrow(position);
      return false;
    }
    long from = position;
    for (int entry = entryOf(position); from < limit; entry++) {
      int slot = slot(entry);
      long to = Math.min(limit, entry + 1 == count ? end : positions[slot(entry + 1)]);
      long address = addresses[slot] + from - positions[slot];
      if (!rings[slot].copy(
          address, (int) (to - from), dst, dst.position() + (int) (from - position))) {
        return false;
      }
      from = to;
    }
    dst.position(dst.limit());
    return true;
  }

  /// The last entry that begins at or before `position`.
  private int entryOf(long position) {
    int low = 0;
    for (int high = count - 1; low < high; ) {
      int middle = (low + high + 1) >>> 1;
      if (positions[slot(middle)] <= position) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  private void maybeGrow(long missed) {
    if (count < rings.length
        || count == MAX_ENTRIES
        || end - missed > MAX_SPAN_BYTES
        || !rings[oldest].has(addresses[oldest])) {
      return;
    }
    WriteRing[] moreRings = new WriteRing[2 * count];
    long[] moreAddresses = new long[2 * count];
    long[] morePositions = new long[2 * count];
    for (int entry = 0; entry < count; entry++) {
      moreRings[entry] = rings[slot(entry)];
      moreAddresses[entry] = addresses[slot(entry)];
      morePositions[entry] = positions[slot(entry)];
    }
    rings = moreRings;
    addresses = moreAddresses;
    positions = morePositions;
    oldest = 0;
  }

  private int slot(int entry) {
    return (oldest + entry) & (rings.length - 1);
  }
}

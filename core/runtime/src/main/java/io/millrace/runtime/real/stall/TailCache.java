package io.millrace.runtime.real.stall;

import java.nio.ByteBuffer;

/// Locates a file's latest small appends in the [WriteRing]s, so that readers at its end need no
/// system call. It holds only bytes that were written successfully. Thread-safe.
///
/// Invariant: the entries cover the positions up to [#end] without a gap.
final class TailCache {
  /// Above this, a system call costs little beside the copy.
  static final int MAX_APPEND_BYTES = 8 << 10;

  static final int ENTRIES = 16;

  private final WriteRing[] rings = new WriteRing[ENTRIES];
  private final long[] addresses = new long[ENTRIES];
  private final int[] lengths = new int[ENTRIES];
  private int newest;
  private int count;
  private long end;

  /// Notes that `src[index, index + length)` was written at `position`. On the ring's loop.
  synchronized void add(WriteRing ring, ByteBuffer src, int index, int length, long position) {
    count = position == end ? Math.min(count + 1, ENTRIES) : 1;
    newest = (newest + 1) % ENTRIES;
    rings[newest] = ring;
    addresses[newest] = ring.add(src, index, length);
    lengths[newest] = length;
    end = position + length;
  }

  /// The file is about to change at or after `position`.
  synchronized void invalidate(long position) {
    if (position < end) {
      count = 0;
    }
  }

  /// Fills `dst`.
  ///
  /// @return false if a part is missing; `dst` then keeps its position, with arbitrary content
  synchronized boolean read(ByteBuffer dst, long position) {
    long limit = position + dst.remaining();
    long entryEnd = end;
    for (int age = 0; age < count && limit <= end; age++) {
      int slot = Math.floorMod(newest - age, ENTRIES);
      long entryStart = entryEnd - lengths[slot];
      long from = Math.max(position, entryStart);
      long length = Math.min(limit, entryEnd) - from;
      long address = addresses[slot] + from - entryStart;
      if (length > 0
          && !rings[slot].copy(
              address, (int) length, dst, dst.position() + (int) (from - position))) {
        return false;
      }
      if (from == position) {
        dst.position(dst.limit());
        return true;
      }
      entryEnd = entryStart;
    }
    return false;
  }
}

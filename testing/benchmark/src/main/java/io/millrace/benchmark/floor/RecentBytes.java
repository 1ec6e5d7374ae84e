package io.millrace.benchmark.floor;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;

/// A ring with the batches that were last appended to partitions with consumers.
final class RecentBytes {
  static final long ABSENT = -1;

  private static final int CAPACITY = 8 << 20;

  private final ByteBuffer ring = ByteBuffer.allocateDirect(CAPACITY);
  private long end;

  /// Returns the position of the copy, which counts all bytes since the start.
  long add(ByteBuffer batch) {
    int length = batch.remaining();
    if (end % CAPACITY + length > CAPACITY) {
      end += CAPACITY - end % CAPACITY;
    }
    ring.put((int) (end % CAPACITY), batch, batch.position(), length);
    end += length;
    return end - length;
  }

  boolean contains(long position) {
    return position != ABSENT && end - position <= CAPACITY;
  }

  void copy(long position, int length, ByteBuf out) {
    out.writeBytes(ring.slice((int) (position % CAPACITY), length));
  }
}

package io.millrace.log.segment;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/// The buffers that batches are looked up with where only the files tell: one is needed for some
/// microseconds, so all logs of a node share a few a thread, and a fetch from a cold place
/// allocates none.
public final class LookupMemory {

  /// What a lookup reads at once: an index interval, or a block of index entries.
  static final int BYTES = 4096;

  @SuppressWarnings("ThreadLocalUsage") // There is one a node, and its buffers go with it.
  private final ThreadLocal<ArrayDeque<ByteBuffer>> spare =
      ThreadLocal.withInitial(ArrayDeque::new);

  /// A direct buffer of [#BYTES], big-endian, cleared, to be given back on the same thread.
  ByteBuffer take() {
    ByteBuffer buffer = spare.get().pollLast();
    return buffer != null ? buffer.clear() : ByteBuffer.allocateDirect(BYTES);
  }

  void giveBack(ByteBuffer buffer) {
    spare.get().addLast(buffer);
  }
}

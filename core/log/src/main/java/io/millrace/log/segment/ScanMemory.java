package io.millrace.log.segment;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/// The direct buffers that recovery, the scrub and lookups read segments through. A new buffer for
/// each read would keep the garbage collector busy, which stops the node.
///
/// Spare buffers are held weakly, so a node that scans nothing keeps none. Any thread.
public final class ScanMemory {

  /// What a lookup reads at once: an index interval, or a block of index entries.
  public static final int LOOKUP_BYTES = 4096;

  private final int bytes;
  private final ArrayDeque<WeakReference<ByteBuffer>> spare = new ArrayDeque<>();

  /// @param bytes of each buffer
  public ScanMemory(int bytes) {
    this.bytes = bytes;
  }

  /// A buffer that belongs to the caller until it closes the loan.
  public Loan lend() {
    return new Loan(take());
  }

  /// A cleared buffer, for [#giveBack].
  synchronized ByteBuffer take() {
    while (!spare.isEmpty()) {
      ByteBuffer kept = spare.removeLast().get();
      if (kept != null) {
        return kept.clear();
      }
    }
    return ByteBuffer.allocateDirect(bytes);
  }

  synchronized void giveBack(ByteBuffer buffer) {
    spare.addLast(new WeakReference<>(buffer));
  }

  /// One buffer, for as long as a walk takes.
  public final class Loan implements AutoCloseable {
    private final ByteBuffer buffer;

    private Loan(ByteBuffer buffer) {
      this.buffer = buffer;
    }

    public ByteBuffer buffer() {
      return buffer;
    }

    @Override
    public void close() {
      giveBack(buffer);
    }
  }
}

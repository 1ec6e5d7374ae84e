package io.millrace.log.codec;

import java.util.concurrent.locks.ReentrantLock;

/// Has those who must hold a whole batch in memory take turns where it is large. With
/// `max.message.bytes` at 100 MB, four of them at once would be most of the heap.
public final class LargeBatches {

  private static final int LARGE_BYTES = 8 << 20;

  private static final ReentrantLock TURN = new ReentrantLock(true);

  private LargeBatches() {}

  /// A turn, over when it is closed. By the same thread.
  public interface Turn extends AutoCloseable {
    @Override
    void close();
  }

  /// Waits until the batch may be loaded. For workers.
  public static Turn await(int batchBytes) {
    if (batchBytes <= LARGE_BYTES) {
      return () -> {};
    }
    TURN.lock();
    return TURN::unlock;
  }
}

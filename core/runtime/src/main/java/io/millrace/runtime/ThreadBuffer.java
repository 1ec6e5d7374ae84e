package io.millrace.runtime;

import java.nio.ByteBuffer;

/// A buffer for each thread that asks. With a new one for each piece, a scan of remote segments
/// would stop the node for a garbage collection three times a second.
public final class ThreadBuffer {

  @SuppressWarnings("ThreadLocalUsage") // Its owners are static, or live as long as their threads.
  private final ThreadLocal<ByteBuffer> buffers;

  private ThreadBuffer(ThreadLocal<ByteBuffer> buffers) {
    this.buffers = buffers;
  }

  /// For files, which are read into the heap only by way of another copy.
  public static ThreadBuffer direct(int bytes) {
    return new ThreadBuffer(ThreadLocal.withInitial(() -> CacheLines.allocate(bytes)));
  }

  /// For streams.
  public static ThreadBuffer onHeap(int bytes) {
    return new ThreadBuffer(ThreadLocal.withInitial(() -> ByteBuffer.allocate(bytes)));
  }

  /// Cleared, and the caller's until its thread asks again.
  public ByteBuffer take() {
    return buffers.get().clear();
  }
}

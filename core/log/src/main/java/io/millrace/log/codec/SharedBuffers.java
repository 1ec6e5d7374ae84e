package io.millrace.log.codec;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// Buffers that codecs need while they read. A few of each size are kept for the whole process: an
/// lz4 frame of 100 bytes may ask for a block of 4 MiB, thousands of times a second.
final class SharedBuffers extends BufferSupplier {

  static final SharedBuffers INSTANCE = new SharedBuffers();

  private static final int KEPT_OF_A_SIZE = 2;

  /// Few: codecs name one of four sizes of blocks, or have one of their own.
  private final Map<Integer, ArrayBlockingQueue<ByteBuffer>> free = new ConcurrentHashMap<>();

  private SharedBuffers() {}

  @Override
  public ByteBuffer get(int capacity) {
    ArrayBlockingQueue<ByteBuffer> queue = free.get(capacity);
    ByteBuffer kept = queue == null ? null : queue.poll();
    return kept == null ? ByteBuffer.allocate(capacity) : kept.clear();
  }

  @Override
  @SuppressWarnings("ReturnValueIgnored")
  public void release(ByteBuffer buffer) {
    free.computeIfAbsent(buffer.capacity(), _ -> new ArrayBlockingQueue<>(KEPT_OF_A_SIZE))
        .offer(buffer);
  }

  @Override
  public void close() {}
}

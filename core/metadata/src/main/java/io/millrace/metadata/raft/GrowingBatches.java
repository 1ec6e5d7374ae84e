package io.millrace.metadata.raft;

import java.nio.ByteBuffer;
import org.apache.kafka.raft.internals.BatchMemoryPool;

/// The buffers in which the active controller builds batches of metadata records.
///
/// Kafka's Raft client asks for 8 MiB each time, the size of the largest batch. It writes through a
/// stream that grows by itself, so a small buffer serves: nearly all batches have some hundred
/// bytes.
final class GrowingBatches extends BatchMemoryPool {

  private static final int FIRST_BYTES = 256 << 10;
  private static final int POOLED = 5;

  GrowingBatches() {
    super(POOLED, FIRST_BYTES);
  }

  @Override
  public ByteBuffer tryAllocate(int mostBytes) {
    return super.tryAllocate(FIRST_BYTES);
  }
}

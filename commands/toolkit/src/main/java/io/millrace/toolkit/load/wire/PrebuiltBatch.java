package io.millrace.toolkit.load.wire;

import io.millrace.toolkit.CommandFailure;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Sends the same batch in every request, and checks fetched batches by their headers. So the
/// generator's cost does not depend on the number of records or on their compression.
public final class PrebuiltBatch implements BatchCodec {
  public static final int FETCH_BYTES = 1 << 20;

  /// The last eight bytes of the last value, before its header count.
  private static final int STAMP_FROM_END = Long.BYTES + 1;

  /// The work per batch, besides the check for consecutive offsets.
  public enum Check {
    NONE,
    /// Writes and reads the due time. The batch must be uncompressed.
    LATENCY,
    CHECKSUM
  }

  private final CRC32C crc = new CRC32C();
  private final ByteBuffer batch;
  private final Check check;

  public PrebuiltBatch(MemoryRecords records, Check check) {
    batch = ByteBuffer.allocateDirect(records.sizeInBytes()).put(records.buffer());
    this.check = check;
  }

  @Override
  public int records() {
    return batch.getInt(Batches.RECORD_COUNT);
  }

  @Override
  public int maxBytes() {
    return batch.capacity();
  }

  @Override
  public int fetchBytes() {
    return FETCH_BYTES;
  }

  @Override
  public ByteBuffer encode(long producerId, short producerEpoch, LoadRecord first) {
    if (check == Check.LATENCY) {
      batch.putLong(maxBytes() - STAMP_FROM_END, first.dueNanos);
      batch.putInt(Batches.CRC, Batches.checksum(crc, batch, Batches.ATTRIBUTES, maxBytes()));
    }
    return batch.clear();
  }

  /// @throws CommandFailure at a missing or damaged batch
  @Override
  public long read(ByteBuffer in, long offset, Receiver receiver) {
    long next = offset;
    for (int start = in.position(); in.limit() - start >= maxBytes(); start += maxBytes()) {
      int end = start + maxBytes();
      if (in.getLong(start) != next
          || in.getInt(start + Batches.LENGTH) != maxBytes() - Batches.LOG_OVERHEAD
          || (check == Check.CHECKSUM
              && in.getInt(start + Batches.CRC)
                  != Batches.checksum(crc, in, start + Batches.ATTRIBUTES, end))) {
        throw CommandFailure.failed("the batch at offset " + next + " is missing or damaged", "");
      }
      if (check == Check.LATENCY) {
        receiver.onBatch(in.getLong(end - STAMP_FROM_END));
      }
      next += records();
    }
    return next;
  }
}

package io.millrace.log.compact;

import io.millrace.log.codec.BatchOutput;
import io.millrace.log.codec.OldBatch;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.codec.UnreadableBatchException.Reason;
import io.millrace.log.format.BatchHeader;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// What stays of one batch. The records are read twice, first to decide and then to write, so that
/// none of them has to be kept in memory.
final class BatchRewrite {

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  /// A rewritten batch may always grow to this size.
  private static final int ALWAYS_ALLOWED_BYTES = 32 << 20;

  private final Survivors survivors;
  private long decompressedBytes;

  BatchRewrite(Survivors survivors) {
    this.survivors = survivors;
  }

  long decompressedBytes() {
    return decompressedBytes;
  }

  /// The batch that takes the place of this one: the very same, another one, or an empty buffer.
  ///
  /// @throws UnreadableBatchException where it cannot be opened or written, and has to stay
  ByteBuffer of(ByteBuffer bytes) throws UnreadableBatchException {
    MutableRecordBatch batch =
        MemoryRecords.readableRecords(bytes.duplicate()).batches().iterator().next();
    if (batch.magic() < 2) {
      return ofOld(bytes);
    }
    Survivors.Fate fate = survivors.fateOf(batch);
    if (fate == Survivors.Fate.GOES) {
      return NOTHING;
    }
    if (survivors.noneStays()) {
      return header(batch);
    }
    BitSet staying = new BitSet();
    boolean tombstones = false;
    long maxTimestamp = -1;
    int count = 0;
    try (RecordStream records = RecordStream.openStored(bytes)) {
      while (records.next()) {
        decompressedBytes += records.recordSize();
        count++;
        if (survivors.stays(batch, records)) {
          staying.set(records.index());
          tombstones |= !records.hasValue();
          maxTimestamp = Math.max(maxTimestamp, records.timestamp());
        }
      }
    }
    if (staying.isEmpty()) {
      return fate == Survivors.Fate.HEADER_STAYS ? header(batch) : NOTHING;
    }
    boolean begins = (tombstones || survivors.isIdleMarker()) && batch.deleteHorizonMs().isEmpty();
    if (staying.cardinality() == count && !begins) {
      return bytes;
    }
    return rewrite(bytes, batch, staying, maxTimestamp, begins ? survivors.newHorizonMs() : -1);
  }

  private ByteBuffer rewrite(
      ByteBuffer bytes, MutableRecordBatch batch, BitSet staying, long maxTimestamp, long horizonMs)
      throws UnreadableBatchException {
    int last = staying.length() - 1;
    long base = horizonMs >= 0 ? horizonMs : BatchHeader.baseTimestamp(bytes, bytes.position());
    Compression codec = Compression.of(batch.compressionType()).build();
    try (RecordStream records = RecordStream.openStored(bytes);
        BatchOutput output = new BatchOutput(bytes, codec, largestOf(bytes.remaining()))) {
      output.deleteHorizon(horizonMs);
      for (int i = 0; i <= last; i++) {
        if (staying.get(i)) {
          records.copyNext(output.records(), base);
        } else {
          records.skipNext();
        }
      }
      ByteBuffer rewritten =
          output.finish(
              staying.cardinality(),
              batch.timestampType() == TimestampType.LOG_APPEND_TIME,
              maxTimestamp);
      if (rewritten == null) {
        throw new UnreadableBatchException(
            Reason.TOO_LARGE,
            "the batch would grow beyond " + largestOf(bytes.remaining()) + " bytes");
      }
      return rewritten;
    }
  }

  /// A producer may have compressed harder than the broker does.
  private static int largestOf(int size) {
    return Math.clamp(4L * size, ALWAYS_ALLOWED_BYTES, Integer.MAX_VALUE / 2);
  }

  private static ByteBuffer header(MutableRecordBatch batch) {
    ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
    DefaultRecordBatch.writeEmptyHeader(
        header,
        batch.magic(),
        batch.producerId(),
        batch.producerEpoch(),
        batch.baseSequence(),
        batch.baseOffset(),
        batch.lastOffset(),
        batch.partitionLeaderEpoch(),
        batch.timestampType(),
        batch.maxTimestamp(),
        batch.isTransactional(),
        batch.isControlBatch());
    return header.position(0).limit(BatchHeader.SIZE);
  }

  /// Kafka's own filter, for magic 0 and 1. The check before has bounded the records' size.
  private ByteBuffer ofOld(ByteBuffer bytes) throws UnreadableBatchException {
    OldBatch.check(bytes);
    try {
      ByteBuffer target = ByteBuffer.allocate(bytes.remaining() + BatchHeader.SIZE);
      return MemoryRecords.readableRecords(bytes.duplicate())
          .filterTo(survivors, target, BufferSupplier.NO_CACHING, Integer.MAX_VALUE)
          .outputBuffer()
          .flip();
    } catch (RuntimeException e) {
      throw new UnreadableBatchException(Reason.MALFORMED, String.valueOf(e.getMessage()));
    }
  }
}

package io.millrace.log.codec;

import io.millrace.log.format.BatchHeader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.jspecify.annotations.Nullable;

/// Writes the records of a batch anew: fewer of them, or with another codec. The header comes from
/// the batch that was there.
///
/// What does not fit is dropped and noted, so that it costs no memory.
public final class BatchOutput implements AutoCloseable {

  private static final long NONE = -1;

  private final Compression compression;
  private final Bounded bytes;
  private final OutputStream records;
  private final CRC32C crc = new CRC32C();
  private long deleteHorizonMs = NONE;
  private boolean closed;

  /// @param source whole, from position to limit
  /// @param most bytes that the new batch may have
  public BatchOutput(ByteBuffer source, Compression compression, int most)
      throws UnreadableBatchException {
    this.compression = compression;
    long expected = source.remaining() * (compression.type() == CompressionType.NONE ? 4L : 1L);
    this.bytes = new Bounded((int) Math.min(expected, most), most);
    bytes.write(source.slice(source.position(), BatchHeader.SIZE));
    try {
      records = compression.wrapForOutput(bytes, (byte) 2);
    } catch (RuntimeException | Error e) {
      throw Content.failed(compression.type().name, e);
    }
  }

  /// Takes the records, see [RecordStream#copyTo] and [RecordStream#copyNext].
  public OutputStream records() {
    return records;
  }

  /// Whether more came than the batch may have.
  public boolean isFull() {
    return bytes.full;
  }

  /// See [BatchHeader#setDeleteHorizon].
  public void deleteHorizon(long ms) {
    deleteHorizonMs = ms;
  }

  /// See [BatchHeader#keepProducerAttributes].
  public void keepProducerAttributes() {
    BatchHeader.keepProducerAttributes(bytes.buffer(), 0);
  }

  /// The new batch, from position 0 to its limit; null where it would be too large.
  ///
  /// @param count of the records that were written
  /// @param logAppendTime what kind the timestamp is
  /// @param maxTimestamp of these records
  public @Nullable ByteBuffer finish(int count, boolean logAppendTime, long maxTimestamp)
      throws UnreadableBatchException {
    closed = true;
    try {
      records.close();
    } catch (IOException | RuntimeException | Error e) {
      throw Content.failed(compression.type().name, e);
    }
    if (bytes.full) {
      return null;
    }
    ByteBuffer batch = bytes.buffer();
    int size = batch.position();
    BatchHeader.setRecords(batch, 0, size, compression.type().id, count);
    if (deleteHorizonMs != NONE) {
      BatchHeader.setDeleteHorizon(batch, 0, deleteHorizonMs);
    }
    BatchHeader.seal(batch, 0, size, crc);
    BatchHeader.setMaxTimestamp(batch, 0, size, logAppendTime, maxTimestamp, crc);
    return batch.position(0).limit(size);
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      try {
        records.close();
      } catch (IOException | RuntimeException | Error e) {
        // Nobody wants what was written.
      }
    }
  }

  /// Grows with what is written, as far as it may.
  private static final class Bounded extends ByteBufferOutputStream {

    private final int most;
    private boolean full;

    Bounded(int first, int most) {
      super(Math.max(first, BatchHeader.SIZE));
      this.most = most;
    }

    private boolean takes(int more) {
      full |= more > most - position();
      return !full;
    }

    @Override
    public void write(int b) {
      if (takes(1)) {
        super.write(b);
      }
    }

    @Override
    public void write(byte[] from, int offset, int length) {
      if (takes(length)) {
        super.write(from, offset, length);
      }
    }

    @Override
    public void write(ByteBuffer from) {
      if (takes(from.remaining())) {
        super.write(from);
      }
    }
  }
}

package io.millrace.fuzz;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.common.utils.internals.Crc32C;

/// Small batches that claim to hold much. Header and checksum are right, so that only who
/// decompresses them can tell.
public final class OverstatedBatch {

  private static final int HEADER_BYTES = 61;
  private static final int CHECKED_FROM = 21;
  private static final int CRC_AT = 17;
  private static final int LENGTH_OVERHEAD = 12;
  private static final long TIMESTAMP_MS = 1_700_000_000_000L;
  private static final byte[] SNAPPY_STREAM = {
    (byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0, 0, 0, 0, 1, 0, 0, 0, 1
  };

  private OverstatedBatch() {}

  /// A batch whose only record claims `bytes`, and ends after a few.
  public static byte[] record(CompressionType codec, int bytes) {
    ByteBuffer record = ByteBuffer.allocate(32);
    ByteUtils.writeVarint(bytes, record);
    ByteBufferOutputStream packed = new ByteBufferOutputStream(256);
    try (OutputStream out =
        Compression.of(codec).build().wrapForOutput(packed, RecordBatch.MAGIC_VALUE_V2)) {
      out.write(record.array());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ByteBuffer buffer = packed.buffer().flip();
    byte[] payload = new byte[buffer.remaining()];
    buffer.get(payload);
    return batch(codec, payload);
  }

  /// A batch of one snappy chunk that claims to grow to `bytes`.
  public static byte[] snappyChunk(int bytes) {
    ByteBuffer chunk = ByteBuffer.allocate(16);
    ByteUtils.writeUnsignedVarint(bytes, chunk);
    ByteArrayOutputStream payload = new ByteArrayOutputStream();
    payload.writeBytes(SNAPPY_STREAM);
    payload.writeBytes(ByteBuffer.allocate(4).putInt(chunk.capacity()).array());
    payload.writeBytes(chunk.array());
    return batch(CompressionType.SNAPPY, payload.toByteArray());
  }

  private static byte[] batch(CompressionType codec, byte[] payload) {
    ByteBuffer batch = ByteBuffer.allocate(HEADER_BYTES + payload.length);
    batch.putLong(0).putInt(batch.capacity() - LENGTH_OVERHEAD).putInt(-1);
    batch.put(RecordBatch.MAGIC_VALUE_V2).putInt(0).putShort((short) codec.id).putInt(0);
    batch.putLong(TIMESTAMP_MS).putLong(TIMESTAMP_MS);
    batch.putLong(RecordBatch.NO_PRODUCER_ID).putShort(RecordBatch.NO_PRODUCER_EPOCH);
    batch.putInt(RecordBatch.NO_SEQUENCE).putInt(1).put(payload);
    byte[] bytes = batch.array();
    batch.putInt(CRC_AT, (int) Crc32C.compute(bytes, CHECKED_FROM, bytes.length - CHECKED_FROM));
    return bytes;
  }
}

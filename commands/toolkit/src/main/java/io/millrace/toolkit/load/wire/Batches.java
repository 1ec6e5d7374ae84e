package io.millrace.toolkit.load.wire;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// Writes batches of one [LoadRecord], and reads batches of any size and compression, since a
/// broker may rewrite them.
///
/// A value is a CRC-32C of the rest, the record's fields, and random bytes. Its own checksum finds
/// damage that a broker has covered with a new batch checksum.
public final class Batches {
  /// The checksum and the fields.
  public static final int MIN_VALUE_BYTES = 24;

  private static final int LENGTH = 8;
  private static final int LOG_OVERHEAD = 12;
  private static final int MAGIC = 16;
  private static final int CRC = 17;
  private static final int ATTRIBUTES = 21;
  private static final int LAST_OFFSET_DELTA = 23;
  private static final int RECORD_COUNT = 57;
  private static final int HEADER_BYTES = 61;
  private static final byte FORMAT = 2;
  private static final int COMPRESSION_MASK = 0x07;
  private static final int CONTROL_FLAG = 0x20;

  /// Attributes, timestamp delta, offset delta, key length and header count.
  private static final int RECORD_OVERHEAD = 5;

  /// Enough that a compressing file system or network finds few repetitions.
  private static final int RANDOM_BYTES = 256 * 1024;

  /// The multiplier of Fibonacci hashing.
  private static final long MIXER = 0x9e37_79b9_7f4a_7c15L;

  private final CRC32C crc = new CRC32C();
  private final LoadRecord decoded = new LoadRecord();
  private final byte[] filler;
  private final int valueBytes;
  private final int recordBytes;

  /// Receives the records of a partition in the order of their offsets.
  public interface Receiver {
    /// @param record valid during the call
    void onRecord(LoadRecord record);

    void onCorrupt();
  }

  public Batches(int valueBytes) {
    this.valueBytes = valueBytes;
    recordBytes = RECORD_OVERHEAD + ByteUtils.sizeOfVarint(valueBytes) + valueBytes;
    filler = new byte[RANDOM_BYTES + valueBytes];
    new SplittableRandom().nextBytes(filler);
  }

  public int batchBytes() {
    return HEADER_BYTES + ByteUtils.sizeOfVarint(recordBytes) + recordBytes;
  }

  /// A retry gets the same bytes. Millrace rejects other content under the same sequence number.
  public void write(ByteBuffer out, long producerId, short producerEpoch, LoadRecord record) {
    int batch = out.position();
    out.putLong(0).putInt(batchBytes() - LOG_OVERHEAD).putInt(-1).put(FORMAT).putInt(0);
    out.putShort((short) 0).putInt(0).putLong(record.timestampMs).putLong(record.timestampMs);
    out.putLong(producerId).putShort(producerEpoch).putInt(record.sequence).putInt(1);
    ByteUtils.writeVarint(recordBytes, out);
    out.put((byte) 0).put((byte) 0).put((byte) 0); // attributes, timestamp and offset deltas
    ByteUtils.writeVarint(-1, out); // no key
    ByteUtils.writeVarint(valueBytes, out);
    int value = out.position();
    out.putInt(0).putLong(record.dueNanos);
    out.putInt(record.producer).putInt(record.partition).putInt(record.sequence);
    int fillerPosition = (int) (record.dueNanos * MIXER >>> Integer.SIZE) & (RANDOM_BYTES - 1);
    out.put(filler, fillerPosition, valueBytes - MIN_VALUE_BYTES);
    out.putInt(value, checksum(out, value + Integer.BYTES, out.position()));
    out.put((byte) 0); // no headers
    out.putInt(batch + CRC, checksum(out, batch + ATTRIBUTES, out.position()));
  }

  /// Reads the records at or after `offset`. A truncated last batch is left for the next fetch.
  ///
  /// @return the offset to fetch next
  public long read(ByteBuffer in, long offset, Receiver receiver) {
    long next = offset;
    for (int batch = in.position(); in.limit() - batch >= HEADER_BYTES; ) {
      int length = in.getInt(batch + LENGTH);
      if (length > in.limit() - batch - LOG_OVERHEAD) {
        break;
      }
      int end = batch + LOG_OVERHEAD + length;
      if (end - batch < HEADER_BYTES
          || in.get(batch + MAGIC) != FORMAT
          || in.getInt(batch + CRC) != checksum(in, batch + ATTRIBUTES, end)) {
        // Nothing in its header can be trusted, so the next fetch skips only one offset.
        receiver.onCorrupt();
        return next + 1;
      }
      short attributes = in.getShort(batch + ATTRIBUTES);
      if ((attributes & COMPRESSION_MASK) != 0) {
        readCompressed(in.slice(batch, end - batch), next, receiver);
      } else if ((attributes & CONTROL_FLAG) == 0) {
        readUncompressed(in, batch, next, receiver);
      }
      next = Math.max(next, in.getLong(batch) + in.getInt(batch + LAST_OFFSET_DELTA) + 1);
      batch = end;
    }
    return next;
  }

  private void readUncompressed(ByteBuffer in, int batch, long fromOffset, Receiver receiver) {
    in.position(batch + HEADER_BYTES);
    for (int left = in.getInt(batch + RECORD_COUNT); left > 0; left--) {
      int end = ByteUtils.readVarint(in) + in.position();
      in.get(); // attributes
      ByteUtils.readVarlong(in); // timestamp delta
      long offset = in.getLong(batch) + ByteUtils.readVarint(in);
      int keyBytes = Math.max(0, ByteUtils.readVarint(in));
      int length = ByteUtils.readVarint(in.position(in.position() + keyBytes));
      if (offset >= fromOffset) {
        readValue(in, length, receiver);
      }
      in.position(end);
    }
  }

  private void readCompressed(ByteBuffer batch, long fromOffset, Receiver receiver) {
    for (var record : MemoryRecords.readableRecords(batch).records()) {
      if (record.offset() >= fromOffset) {
        readValue(record.hasValue() ? record.value() : batch, record.valueSize(), receiver);
      }
    }
  }

  private void readValue(ByteBuffer in, int length, Receiver receiver) {
    int value = in.position();
    if (length != valueBytes
        || in.getInt() != checksum(in, value + Integer.BYTES, value + length)) {
      receiver.onCorrupt();
      return;
    }
    decoded.dueNanos = in.getLong();
    decoded.producer = in.getInt();
    decoded.partition = in.getInt();
    decoded.sequence = in.getInt();
    receiver.onRecord(decoded);
  }

  /// Leaves the buffer's position and limit as they were.
  private int checksum(ByteBuffer buffer, int from, int to) {
    int position = buffer.position();
    int limit = buffer.limit();
    crc.reset();
    crc.update(buffer.limit(to).position(from));
    buffer.limit(limit).position(position);
    return (int) crc.getValue();
  }
}

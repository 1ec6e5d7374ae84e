package io.millrace.toolkit.load.wire;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// Writes batches of [LoadRecord]s, and reads batches of any size and compression, since a broker
/// may rewrite them.
///
/// A value is a CRC-32C of the key and the rest, the record's fields, and random bytes. Its own
/// checksum finds damage that a broker has covered with a new batch checksum.
public final class Batches implements BatchCodec {
  /// Bounds the memory of a consumer that is behind.
  public static final int FETCH_BYTES = 256 * 1024;

  /// The checksum and the fields.
  public static final int MIN_VALUE_BYTES = 24;

  static final int LENGTH = 8;
  static final int LOG_OVERHEAD = 12;
  private static final int MAGIC = 16;
  static final int CRC = 17;
  static final int ATTRIBUTES = 21;
  private static final int LAST_OFFSET_DELTA = 23;
  static final int RECORD_COUNT = 57;
  static final int HEADER_BYTES = 61;
  private static final byte FORMAT = 2;
  private static final int COMPRESSION_MASK = 0x07;
  private static final int CONTROL_FLAG = 0x20;

  /// Attributes, timestamp delta, key length and header count.
  private static final int RECORD_OVERHEAD = 4;

  /// With compression, each run of this many random bytes occurs twice, which halves a value.
  private static final int RUN_BYTES = 16;

  /// Enough that a compressing file system or network finds few repetitions.
  private static final int RANDOM_BYTES = 256 * 1024;

  /// The multiplier of Fibonacci hashing.
  private static final long MIXER = 0x9e37_79b9_7f4a_7c15L;

  private final CRC32C crc = new CRC32C();
  private final LoadRecord decoded = new LoadRecord();
  private final byte[] filler;
  private final BatchFormat format;
  private final Keys keys;
  private final ByteBuffer plain;
  private final ByteBuffer compressed;
  private final BufferSupplier decompressionBuffers = BufferSupplier.create();

  public Batches(BatchFormat format, Keys keys) {
    this.format = format;
    this.keys = keys;
    plain = ByteBuffer.allocate(maxBytes());
    compressed = ByteBuffer.allocate(compresses() ? maxBytes() : 0);
    filler = new byte[RANDOM_BYTES + format.valueBytes()];
    new SplittableRandom().nextBytes(filler);
    for (int at = 0; compresses() && at + 2 * RUN_BYTES <= filler.length; at += 2 * RUN_BYTES) {
      System.arraycopy(filler, at, filler, at + RUN_BYTES, RUN_BYTES);
    }
  }

  private boolean compresses() {
    return format.compression() != CompressionType.NONE;
  }

  @Override
  public int records() {
    return format.records();
  }

  @Override
  public int maxBytes() {
    return Math.toIntExact(format.maxBytes());
  }

  @Override
  public int fetchBytes() {
    return FETCH_BYTES;
  }

  @Override
  public int randomPartition(RandomGenerator random, int partitions) {
    return format.keys() == 0 ? random.nextInt(partitions) : keys.randomPartition(random);
  }

  @Override
  public ByteBuffer encode(long producerId, short producerEpoch, LoadRecord first) {
    int sequence = first.sequence & Integer.MAX_VALUE; // Kafka's sequence numbers wrap to 0.
    plain.clear().putLong(0).putInt(0).putInt(-1).put(FORMAT).putInt(0).putShort((short) 0);
    plain.putInt(records() - 1).putLong(first.timestampMs).putLong(first.timestampMs);
    plain.putLong(producerId).putShort(producerEpoch).putInt(sequence).putInt(records());
    for (int index = 0; index < records(); index++) {
      writeRecord(plain, first, index);
    }
    plain.flip().putInt(LENGTH, plain.limit() - LOG_OVERHEAD);
    plain.putInt(CRC, checksum(crc, plain, ATTRIBUTES, plain.limit()));
    if (!compresses()) {
      return plain;
    }
    var builder =
        MemoryRecords.builder(
            compressed.clear(),
            Compression.of(format.compression()).build(),
            TimestampType.CREATE_TIME,
            0);
    builder.setProducerState(producerId, producerEpoch, sequence, false);
    MemoryRecords.readableRecords(plain).records().forEach(builder::append);
    return builder.build().buffer();
  }

  private void writeRecord(ByteBuffer out, LoadRecord first, int index) {
    int keyBytes = format.keys() == 0 ? 0 : Keys.BYTES;
    int valueBytes = format.valueBytes();
    int varintBytes = ByteUtils.sizeOfVarint(index) + ByteUtils.sizeOfVarint(valueBytes);
    int hash = (int) ((first.dueNanos + index) * MIXER >>> Integer.SIZE);
    ByteUtils.writeVarint(RECORD_OVERHEAD + varintBytes + keyBytes + valueBytes, out);
    out.put((byte) 0).put((byte) 0); // attributes, timestamp delta
    ByteUtils.writeVarint(index, out);
    ByteUtils.writeVarint(keyBytes == 0 ? -1 : keyBytes, out);
    if (keyBytes > 0) {
      keys.write(out, first.partition, hash);
    }
    int keyCrc = checksum(crc, out, out.position() - keyBytes, out.position());
    ByteUtils.writeVarint(valueBytes, out);
    int value = out.position();
    out.putInt(0).putLong(first.dueNanos);
    out.putInt(first.producer).putInt(first.partition).putInt(first.sequence + index);
    out.put(filler, hash & (RANDOM_BYTES - 1), valueBytes - MIN_VALUE_BYTES);
    out.putInt(value, keyCrc ^ checksum(crc, out, value + Integer.BYTES, out.position()));
    out.put((byte) 0); // no headers
  }

  @Override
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
          || in.getInt(batch + CRC) != checksum(crc, in, batch + ATTRIBUTES, end)) {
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
      int keyCrc = checksum(crc, in, in.position(), in.position() + keyBytes);
      int length = ByteUtils.readVarint(in.position(in.position() + keyBytes));
      if (offset >= fromOffset) {
        readValue(in, length, keyCrc, receiver);
      }
      in.position(end);
    }
  }

  private void readCompressed(ByteBuffer batch, long fromOffset, Receiver receiver) {
    try (var records =
        MemoryRecords.readableRecords(batch).firstBatch().streamingIterator(decompressionBuffers)) {
      while (records.hasNext()) {
        var record = records.next();
        if (record.offset() >= fromOffset) {
          int keyCrc =
              record.hasKey() ? checksum(crc, record.key().slice(), 0, record.keySize()) : 0;
          readValue(
              record.hasValue() ? record.value() : batch, record.valueSize(), keyCrc, receiver);
        }
      }
    }
  }

  private void readValue(ByteBuffer in, int length, int keyCrc, Receiver receiver) {
    int value = in.position();
    if (length != format.valueBytes()
        || (in.getInt() ^ keyCrc) != checksum(crc, in, value + Integer.BYTES, value + length)) {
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
  static int checksum(CRC32C crc, ByteBuffer buffer, int from, int to) {
    int position = buffer.position();
    int limit = buffer.limit();
    crc.reset();
    crc.update(buffer.limit(to).position(from));
    buffer.limit(limit).position(position);
    return (int) crc.getValue();
  }
}

package io.millrace.log.producer;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The file of all producers as of an offset, which its name tells (`%020d.snapshot`). Written when
/// a segment begins, when the log is closed, and now and then in between.
///
/// Version 1, big-endian: version (2), CRC-32C of all that follows it (4), count (4); an entry has
/// producer id (8), epoch (2), last sequence (4), last offset (8), offset delta of the last batch
/// (4), timestamp (8), coordinator epoch (4), first offset of the open transaction or -1 (8).
///
/// That is Kafka's file, and Kafka remembers a producer's newest batch only over a restart. A part
/// of ours follows, which Kafka's reader passes over, so that a repetition is known again after a
/// restart or a truncation, too: "MILL" (4), then for each producer in the same order the length of
/// its unbroken run of sequences (8), the number of older batches (1) and these, newest first: last
/// sequence (4), last offset (8), offset delta (4), timestamp (8).
public final class ProducerSnapshot {

  private static final short VERSION = 1;
  private static final int CRC_AT = 2;
  private static final int ENTRIES_AT = 6;
  private static final int HEADER = 10;
  private static final int ENTRY = 46;
  private static final int MORE = 0x4D494C4C;
  private static final int MORE_OF_ENTRY = 9;
  private static final int BATCH = 24;

  /// The size of a producer with five batches.
  public static final int MAX_ENTRY_BYTES =
      ENTRY + MORE_OF_ENTRY + (ProducerState.BATCHES - 1) * BATCH;

  private ProducerSnapshot() {}

  static byte[] write(ProducerRows producers) {
    int[] size = {HEADER + Integer.BYTES};
    producers.forEach(
        producer -> size[0] += ENTRY + MORE_OF_ENTRY + olderBatches(producer) * BATCH);
    ByteBuffer bytes = ByteBuffer.allocate(size[0]);
    bytes.putShort(VERSION).putInt(0).putInt(producers.size());
    producers.forEach(producer -> writeEntry(producer, bytes));
    bytes.putInt(MORE);
    producers.forEach(producer -> writeMore(producer, bytes));
    bytes.putInt(CRC_AT, checksum(bytes));
    return bytes.array();
  }

  private static void writeEntry(ProducerState producer, ByteBuffer bytes) {
    bytes
        .putLong(producer.producerId)
        .putShort(producer.epoch)
        .putInt(producer.lastSequence())
        .putLong(producer.lastOffset())
        .putInt(producer.lastOffsetDelta())
        .putLong(producer.lastTimestampMs)
        .putInt(producer.coordinatorEpoch)
        .putLong(producer.currentTxnFirstOffset);
  }

  private static void writeMore(ProducerState producer, ByteBuffer bytes) {
    bytes.putLong(producer.run).put((byte) olderBatches(producer));
    for (int age = 1; age < producer.count; age++) {
      producer.writeBatch(bytes, age);
    }
  }

  private static int olderBatches(ProducerState producer) {
    return Math.max(0, producer.count - 1);
  }

  /// The highest producer id in a snapshot; 0 where it has none or is damaged.
  public static long highestId(byte[] content) {
    List<ProducerState> producers = read(content);
    return producers == null
        ? 0
        : producers.stream().mapToLong(it -> it.producerId).reduce(0, Math::max);
  }

  /// The first offset of each open transaction in a snapshot, by producer id.
  public static Map<Long, Long> openTransactions(byte[] content) throws IOException {
    List<ProducerState> producers = read(content);
    if (producers == null) {
      throw new IOException("the producer snapshot is corrupt");
    }
    Map<Long, Long> open = new TreeMap<>();
    for (ProducerState producer : producers) {
      if (producer.currentTxnFirstOffset >= 0) {
        open.put(producer.producerId, producer.currentTxnFirstOffset);
      }
    }
    return open;
  }

  static boolean holdsChecksum(byte[] content) {
    ByteBuffer bytes = ByteBuffer.wrap(content);
    return content.length >= HEADER
        && bytes.getShort(0) == VERSION
        && bytes.getInt(CRC_AT) == checksum(bytes);
  }

  /// @return null when the content is damaged
  static @Nullable List<ProducerState> read(byte[] content) {
    if (!holdsChecksum(content)) {
      return null;
    }
    ByteBuffer bytes = ByteBuffer.wrap(content).position(ENTRIES_AT);
    try {
      int count = bytes.getInt();
      if (count < 0 || (long) count * ENTRY > bytes.remaining()) {
        return null;
      }
      List<ProducerState> producers = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        long producerId = bytes.getLong();
        short epoch = bytes.getShort();
        int lastSequence = bytes.getInt();
        long lastOffset = bytes.getLong();
        int offsetDelta = bytes.getInt();
        long timestamp = bytes.getLong();
        ProducerState producer = new ProducerState(producerId, epoch, bytes.getInt(), timestamp);
        producer.currentTxnFirstOffset = bytes.getLong();
        if (lastOffset >= 0) {
          producer.addBatch(epoch, lastSequence, lastOffset, offsetDelta, timestamp);
        }
        producers.add(producer);
      }
      return readMore(bytes, producers) ? producers : null;
    } catch (BufferUnderflowException e) {
      return null;
    }
  }

  private static boolean readMore(ByteBuffer bytes, List<ProducerState> producers) {
    if (!bytes.hasRemaining()) {
      return true;
    }
    if (bytes.getInt() != MORE) {
      return false;
    }
    for (ProducerState producer : producers) {
      long run = bytes.getLong();
      int older = bytes.get();
      if (older < 0 || older + Math.max(1, producer.count) > ProducerState.BATCHES) {
        return false;
      }
      producer.run(run);
      for (int i = 0; i < older; i++) {
        producer.readOlderBatch(bytes);
      }
    }
    return !bytes.hasRemaining();
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.clear().position(Math.min(ENTRIES_AT, bytes.limit())));
    return (int) crc.getValue();
  }
}

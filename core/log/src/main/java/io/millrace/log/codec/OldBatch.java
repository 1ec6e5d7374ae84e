package io.millrace.log.codec;

import static io.millrace.log.codec.UnreadableBatchException.malformed;

import io.millrace.log.format.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Messages of Kafka before 0.11 (magic 0 and 1), which lie in logs that were taken over. No client
/// can send them any more.
///
/// A compressed one holds a set of messages in its value. Kafka's classes read it, all at once,
/// when a first pass has shown that its sizes are true and that it fits into memory.
public final class OldBatch {

  /// Old producers made batches of a megabyte at most, before they were compressed.
  private static final long MOST_CONTENT = 64 << 20;

  private static final int ATTRIBUTES = BatchHeader.MAGIC_END;
  private static final int CODEC_MASK = 0x07;
  private static final int TIMESTAMP_BYTES = 8;
  private static final int OFFSET_BYTES = 8;

  /// Checksum, magic, attributes, and the lengths of key and value.
  private static final int SMALLEST_MESSAGE = 14;

  private OldBatch() {}

  /// All records of a batch.
  ///
  /// @param batch whole, from position to limit
  public static List<Record> records(ByteBuffer batch) throws UnreadableBatchException {
    check(batch);
    try {
      List<Record> records = new ArrayList<>();
      for (RecordBatch one : MemoryRecords.readableRecords(batch).batches()) {
        one.forEach(records::add);
      }
      return records;
    } catch (RuntimeException | Error e) {
      throw Content.failed("an old client", e);
    }
  }

  /// Reads through a batch once.
  ///
  /// @throws UnreadableBatchException where Kafka's classes must not open it
  public static void check(ByteBuffer batch) throws UnreadableBatchException {
    int at = batch.position();
    int codec = batch.get(at + ATTRIBUTES) & CODEC_MASK;
    if (codec == CompressionType.NONE.id) {
      return;
    }
    byte magic = BatchHeader.magic(batch, at);
    int key = ATTRIBUTES + 1 + (magic == 0 ? 0 : TIMESTAMP_BYTES);
    try (Content content =
        Content.open(codec, magic, value(batch, at + key), MOST_CONTENT, MOST_CONTENT)) {
      while (!content.isAtEnd()) {
        content.skip(OFFSET_BYTES);
        int size = 0;
        for (int i = 0; i < Integer.BYTES; i++) {
          size = size << 8 | content.readByte() & 0xff;
        }
        if (size < SMALLEST_MESSAGE) {
          throw malformed("a message has " + size + " bytes");
        }
        content.expect(size);
        content.skip(size);
      }
    }
  }

  /// @param at of the key's length
  private static ByteBuffer value(ByteBuffer batch, int at) throws UnreadableBatchException {
    ByteBuffer rest = batch.slice(at, batch.limit() - at);
    for (int field = 0; ; field++) {
      int length = rest.remaining() < Integer.BYTES ? -1 : rest.getInt();
      if (length > rest.remaining() || (field == 1 && length < 0)) {
        throw malformed("a compressed message has no value");
      }
      if (field == 1) {
        return rest.slice(rest.position(), length);
      }
      rest.position(rest.position() + Math.max(0, length));
    }
  }
}

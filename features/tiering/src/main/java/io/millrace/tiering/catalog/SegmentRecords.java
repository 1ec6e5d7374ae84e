package io.millrace.tiering.catalog;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.jspecify.annotations.Nullable;

/// The records of `__remote_log_metadata`. Values are Kafka's, and keys are null. What Kafka does
/// not know stands in headers, big-endian:
///
/// | header | on | value |
/// |---|---|---|
/// | `millrace.writer` | each record of a broker | [Writer]: offset read (8), leader epoch (4), metadata offset (8) |
/// | `millrace.compacted` | the update that makes a compacted segment live | [Compacted]: offset (8), time (8) |
/// | `millrace.retired` | an update that leaves a live segment [retired][RemoteSegment#retired] | empty |
///
/// A record without the first header always counts: Kafka or a restore wrote it.
final class SegmentRecords {

  private static final String WRITER = "millrace.writer";
  private static final String COMPACTED = "millrace.compacted";
  private static final String RETIRED = "millrace.retired";

  private final RemoteLogMetadataSerde serde = new RemoteLogMetadataSerde();

  /// What the writer of a record knew.
  ///
  /// @param readBelow it had replayed the shard up to this offset
  /// @param leaderEpoch in which it led the partition
  /// @param imageOffset the topic was created at or before this offset of the metadata log
  record Writer(long readBelow, int leaderEpoch, long imageOffset) {
    static final Writer UNKNOWN = new Writer(Long.MAX_VALUE, -1, Long.MAX_VALUE);
  }

  /// One batch.
  MemoryRecords encode(Writer writer, List<Change> changes) {
    Header by =
        new RecordHeader(
            WRITER,
            ByteBuffer.allocate(20)
                .putLong(writer.readBelow)
                .putInt(writer.leaderEpoch)
                .putLong(writer.imageOffset)
                .array());
    return MemoryRecords.withRecords(
        Compression.NONE,
        changes.stream().map(change -> encode(by, change)).toArray(SimpleRecord[]::new));
  }

  private SimpleRecord encode(Header by, Change change) {
    List<Header> headers = new ArrayList<>(List.of(by));
    if (change.compacted() instanceof Compacted(long belowOffset, long dueMs)) {
      headers.add(
          new RecordHeader(
              COMPACTED, ByteBuffer.allocate(16).putLong(belowOffset).putLong(dueMs).array()));
    }
    if (change.retired()) {
      headers.add(new RecordHeader(RETIRED, new byte[0]));
    }
    // The value has the time. A leader whose clock differs refuses no record without one.
    return new SimpleRecord(
        RecordBatch.NO_TIMESTAMP,
        null,
        serde.serialize(change.record()),
        headers.toArray(Header[]::new));
  }

  /// @throws RuntimeException when the record is none of this topic's
  Change decode(Record record) {
    ByteBuffer compacted = header(record, COMPACTED);
    return new Change(
        serde.deserialize(Utils.toArray(record.value())),
        compacted == null ? null : new Compacted(compacted.getLong(), compacted.getLong()),
        header(record, RETIRED) != null);
  }

  static Writer writerOf(Record record) {
    ByteBuffer by = header(record, WRITER);
    return by == null ? Writer.UNKNOWN : new Writer(by.getLong(), by.getInt(), by.getLong());
  }

  private static @Nullable ByteBuffer header(Record record, String key) {
    for (Header header : record.headers()) {
      if (header.key().equals(key)) {
        return ByteBuffer.wrap(header.value());
      }
    }
    return null;
  }
}

package io.millrace.log.append;

import io.millrace.log.codec.BatchOutput;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.codec.UnreadableBatchException.Reason;
import io.millrace.log.format.BatchHeader;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/// Validates the records of one batch as a stream, and can write them with another codec meanwhile.
/// Memory does not depend on the records' sizes. Applies the [RecordRules].
final class StreamedRecords {

  private final ByteBuffer batch;
  private final int maxRecordBytes;
  private final RecordRules rules = new RecordRules();
  private long bytesRead;

  /// @param batch whole, from 0 to its limit
  /// @param maxRecordBytes applies only if the batch is compressed, as in Kafka
  StreamedRecords(
      ByteBuffer batch, int maxRecordBytes, boolean keysRequired, long oldestMs, long newestMs) {
    this.batch = batch;
    this.maxRecordBytes =
        BatchHeader.codec(batch, 0) == CompressionType.NONE.id ? Integer.MAX_VALUE : maxRecordBytes;
    rules.begin(keysRequired, oldestMs, newestMs);
  }

  /// @param maxBytes of all records
  void validate(long maxBytes) throws UnreadableBatchException {
    try (RecordStream records = RecordStream.open(batch, maxBytes)) {
      while (!errors().isFull() && records.next()) {
        check(records);
      }
    }
  }

  /// Validates the records, and writes the batch again.
  ///
  /// @param maxBytes of all records
  /// @return null if there are [#errors], or the new batch exceeds `maxBatchBytes`
  @Nullable ByteBuffer recompress(long maxBytes, Compression target, int maxBatchBytes)
      throws UnreadableBatchException {
    try (RecordStream records = RecordStream.open(batch, maxBytes);
        BatchOutput output = new BatchOutput(batch, target, maxBatchBytes)) {
      output.keepProducerAttributes();
      records.copyTo(output.records());
      while (!errors().isFull() && records.next()) {
        check(records);
        if (output.isFull()) {
          records.copyTo(null);
        }
      }
      if (!errors().isEmpty() || output.isFull()) {
        return null;
      }
      records.copyTo(null);
      return output.finish(records.index() + 1, false, maxTimestamp());
    }
  }

  private void check(RecordStream record) throws UnreadableBatchException {
    int index = record.index();
    bytesRead = record.recordEnd();
    if (record.recordSize() > maxRecordBytes) {
      throw new UnreadableBatchException(
          Reason.TOO_LARGE,
          "record %d has %d bytes, and max.decompressed.message.bytes is %d"
              .formatted(index, record.recordSize(), maxRecordBytes));
    }
    if (record.offsetDelta() != index) {
      throw new UnreadableBatchException(
          Reason.MALFORMED, "record " + index + " has offset delta " + record.offsetDelta());
    }
    rules.check(index, record.hasKey(), record.timestamp());
  }

  /// The invalid records of a well-formed batch.
  RecordErrors errors() {
    return rules.errors();
  }

  long maxTimestamp() {
    return rules.maxTimestamp();
  }

  long bytesRead() {
    return bytesRead;
  }
}

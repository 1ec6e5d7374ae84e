package io.millrace.cli.log;

import io.millrace.log.codec.BatchLimits;
import io.millrace.log.codec.OldBatch;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.toolkit.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Reads one segment or snapshot file, batch by batch.
final class SegmentDump {
  private final Path file;
  private final DumpOutput output;
  private final boolean withRecords;
  private final long fromOffset;
  private final long maxBatches;
  private final RecordText text;

  SegmentDump(Path file, DumpOutput output, boolean withRecords, long fromOffset, long maxBatches) {
    this.file = file;
    this.output = output;
    this.withRecords = withRecords;
    this.fromOffset = fromOffset;
    this.maxBatches = maxBatches;
    this.text = RecordText.of(file);
  }

  /// Prints the file.
  ///
  /// @return false if a batch is damaged or bytes remain behind the last whole one
  boolean run() throws IOException {
    boolean sound = true;
    long printed = 0;
    int end = 0;
    try (FileRecords segment = FileRecords.open(file.toFile(), false)) {
      Iterator<FileChannelRecordBatch> batches = segment.batches().iterator();
      while (printed < maxBatches && batches.hasNext()) {
        FileChannelRecordBatch batch = batches.next();
        end = batch.position() + batch.sizeInBytes();
        if (batch.lastOffset() >= fromOffset) {
          sound &= print(batch);
          printed++;
        }
      }
      if (printed < maxBatches && end < segment.sizeInBytes()) {
        damage(end, segment.sizeInBytes() - end + " bytes are not a complete batch");
        sound = false;
      }
    } catch (KafkaException e) {
      damage(end, String.valueOf(e.getMessage()));
      sound = false;
    }
    return sound;
  }

  private void damage(int position, String what) {
    output.row(file, "damage", what, "position", position);
  }

  private boolean print(FileChannelRecordBatch batch) {
    boolean valid = batch.isValid();
    Map<String, Object> row =
        Json.object(
            "batch", batch.baseOffset(),
            "last_offset", batch.lastOffset(),
            "count", String.valueOf(batch.countOrNull()),
            "position", batch.position(),
            "size", batch.sizeInBytes(),
            "epoch", batch.partitionLeaderEpoch(),
            "magic", (int) batch.magic(),
            "crc", batch.checksum(),
            "valid", valid,
            "compression", batch.compressionType().name,
            "timestamp_type", batch.timestampType().name,
            "max_timestamp", batch.maxTimestamp());
    if (batch.hasProducerId()) {
      row.put("producer_id", batch.producerId());
      row.put("producer_epoch", (int) batch.producerEpoch());
      row.put("base_sequence", batch.baseSequence());
    }
    if (batch.isTransactional()) {
      row.put("transactional", true);
    }
    if (batch.isControlBatch()) {
      row.put("control", true);
    }
    output.row(file, row);
    return valid && readRecords(batch);
  }

  /// A batch with a valid checksum can still be malformed, if an earlier release has accepted it.
  private boolean readRecords(FileChannelRecordBatch batch) {
    ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
    batch.writeTo(bytes);
    bytes.flip();
    try {
      if (withRecords) {
        printRecords(batch, bytes);
      }
      if (batch.magic() >= RecordBatch.MAGIC_VALUE_V2) {
        checkRecords(batch, bytes);
      }
      return true;
    } catch (UnreadableBatchException e) {
      output.row(
          file,
          "unreadable",
          String.valueOf(e.getMessage()),
          "batch",
          batch.baseOffset(),
          "last_offset",
          batch.lastOffset());
      // The other reasons are limits of this process.
      return e.reason() != UnreadableBatchException.Reason.MALFORMED;
    }
  }

  private void checkRecords(FileChannelRecordBatch batch, ByteBuffer bytes)
      throws UnreadableBatchException {
    try (RecordStream records = RecordStream.open(bytes)) {
      long max = records.maxTimestamp();
      if (max > batch.maxTimestamp()) {
        output.row(file, "max_record_timestamp", max, "batch", batch.baseOffset());
      }
    }
  }

  /// One record at a time: what a client compressed may be a thousand times as large.
  private void printRecords(FileChannelRecordBatch batch, ByteBuffer bytes)
      throws UnreadableBatchException {
    if (batch.magic() < RecordBatch.MAGIC_VALUE_V2) {
      for (Record record : OldBatch.records(bytes)) {
        print(batch, record);
      }
      return;
    }
    try (RecordStream records = RecordStream.open(bytes)) {
      Record record = records.nextWhole(BatchLimits.WHOLE_RECORD);
      while (record != null) {
        print(batch, record);
        record = records.nextWhole(BatchLimits.WHOLE_RECORD);
      }
    }
  }

  private void print(FileChannelRecordBatch batch, Record record) {
    Map<String, Object> row =
        Json.object("offset", record.offset(), "timestamp", record.timestamp());
    text.describe(row, batch.isControlBatch(), record);
    if (record.headers().length > 0) {
      Map<String, Object> headers = Json.object();
      for (Header header : record.headers()) {
        headers.put(header.key(), RecordText.utf8(header.value()));
      }
      row.put("headers", headers);
    }
    output.row(file, row);
  }
}

package io.millrace.log.history;

import io.millrace.log.format.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.jspecify.annotations.Nullable;

/// A record batch, as far as it was read. Compaction keeps its offsets, leader epoch and producer.
///
/// @param leaderEpoch negative in the message formats 0 and 1
/// @param original whether compaction has left the batch unchanged
/// @param records null if only the header was read
public record Batch(
    long baseOffset,
    long lastOffset,
    int leaderEpoch,
    long producerId,
    int checksum,
    boolean control,
    boolean empty,
    boolean original,
    @Nullable RecordBatch records) {

  public static Batch ofHeader(ByteBuffer bytes, int at) {
    int count = BatchHeader.recordCount(bytes, at);
    return new Batch(
        BatchHeader.baseOffset(bytes, at),
        BatchHeader.lastOffset(bytes, at),
        BatchHeader.leaderEpoch(bytes, at),
        BatchHeader.producerId(bytes, at),
        BatchHeader.checksum(bytes, at),
        BatchHeader.isControl(bytes, at),
        count == 0,
        count == BatchHeader.lastOffsetDelta(bytes, at) + 1
            && !BatchHeader.hasDeleteHorizon(bytes, at),
        null);
  }

  public static Batch of(RecordBatch batch) {
    Integer count = batch.countOrNull();
    long baseOffset = batch.baseOffset();
    return new Batch(
        baseOffset,
        batch.lastOffset(),
        batch.partitionLeaderEpoch(),
        batch.producerId(),
        (int) batch.checksum(),
        batch.isControlBatch(),
        count != null && count == 0,
        count != null
            && count == batch.nextOffset() - baseOffset
            && batch.deleteHorizonMs().isEmpty(),
        batch);
  }

  static List<Batch> allOf(Records records) {
    List<Batch> batches = new ArrayList<>();
    records.batches().forEach(batch -> batches.add(of(batch)));
    return batches;
  }

  public long nextOffset() {
    return lastOffset + 1;
  }

  boolean hasData() {
    return !control && !empty;
  }

  boolean isCorrupt() {
    return records != null && !records.isValid();
  }

  /// In the older formats, compaction changes a batch's offsets.
  boolean hasFixedOffsets() {
    return records == null || records.magic() >= RecordBatch.MAGIC_VALUE_V2;
  }
}

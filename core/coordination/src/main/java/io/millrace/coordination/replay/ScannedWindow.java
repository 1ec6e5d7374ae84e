package io.millrace.coordination.replay;

import io.millrace.log.codec.BatchLimits;
import io.millrace.log.codec.OldBatch;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongPredicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A window of a coordinator's log that a worker has gone through: its checksums are right, and it
/// is known which commits in it need no replay.
///
/// @param bytes whole batches between position and limit
/// @param nextOffset where the log goes on behind them
/// @param superseded ordinals of records in plain batches (see [#isPlain])
/// @param skipped base offsets of the batches that the operator has given up
record ScannedWindow(
    ByteBuffer bytes, long nextOffset, SupersededCommits superseded, Set<Long> skipped) {

  private static final Logger LOG = LoggerFactory.getLogger(ScannedWindow.class);

  /// @throws CorruptRecordException where a batch's checksum is wrong
  /// @throws UnreadableRecordException where a batch is malformed
  static ScannedWindow of(
      TopicPartition shard, ByteBuffer bytes, long nextOffset, LongPredicate skips) {
    ScannedWindow window =
        new ScannedWindow(bytes, nextOffset, new SupersededCommits(bytes), new HashSet<>());
    RecordCursor cursor = new RecordCursor(bytes);
    // Share updates have the same record type as offset commits, but each of them counts.
    boolean hasCommits = shard.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME);
    int ordinal = 0;
    int at = bytes.position();
    for (RecordBatch batch : window.batches()) {
      batch.ensureValid();
      try {
        if (skips.test(batch.baseOffset())) {
          window.skipped.add(batch.baseOffset());
          LOG.warn(
              "{} is loaded without offsets {} to {}, as configured",
              shard,
              batch.baseOffset(),
              batch.lastOffset());
        } else if (window.isPlain(batch)) {
          cursor.begin(at, batch.sizeInBytes());
          while (cursor.next()) {
            if (hasCommits) {
              window.superseded.add(cursor, ordinal++);
            }
          }
        } else {
          check(batch, bytes.slice(at, batch.sizeInBytes()));
        }
      } catch (UnreadableBatchException | RuntimeException e) {
        throw new UnreadableRecordException(batch.baseOffset(), batch.baseOffset(), e);
      }
      at += batch.sizeInBytes();
    }
    return window;
  }

  private static void check(RecordBatch batch, ByteBuffer whole) throws UnreadableBatchException {
    if (batch.magic() == RecordBatch.MAGIC_VALUE_V2) {
      RecordStream.check(whole, BatchLimits.WHOLE_RECORD);
    } else if (batch.isCompressed()) {
      OldBatch.check(whole);
    }
  }

  /// Where the first batch begins whose checksum or header is wrong.
  ///
  /// @param offset of the first batch
  static long firstCorrupt(ByteBuffer bytes, long offset) {
    long next = offset;
    try {
      for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
        if (!batch.isValid()) {
          break;
        }
        next = batch.nextOffset();
      }
    } catch (CorruptRecordException _) {
      // The iterator rejects an invalid magic byte, which the checksum does not cover.
    }
    return next;
  }

  Iterable<? extends RecordBatch> batches() {
    return MemoryRecords.readableRecords(bytes).batches();
  }

  int sizeInBytes() {
    return bytes.remaining();
  }

  /// Whether the batch's records can be walked in place and belong to no transaction.
  boolean isPlain(RecordBatch batch) {
    return batch.magic() == RecordBatch.MAGIC_VALUE_V2
        && !batch.isCompressed()
        && !batch.isControlBatch()
        && !batch.hasProducerId();
  }
}

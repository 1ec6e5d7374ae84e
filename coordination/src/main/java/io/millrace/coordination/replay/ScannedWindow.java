package io.millrace.coordination.replay;

import io.millrace.log.codec.BatchLimits;
import io.millrace.log.codec.OldBatch;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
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
/// @param unreadable base offsets of compressed batches that cannot be opened
record ScannedWindow(
    ByteBuffer bytes, long nextOffset, SupersededCommits superseded, Set<Long> unreadable) {

  private static final Logger LOG = LoggerFactory.getLogger(ScannedWindow.class);

  /// @throws CorruptRecordException where a batch's checksum is wrong, or a record is malformed
  static ScannedWindow of(String topic, ByteBuffer bytes, long nextOffset) {
    ScannedWindow window =
        new ScannedWindow(bytes, nextOffset, new SupersededCommits(bytes), new HashSet<>());
    RecordCursor cursor = new RecordCursor(bytes);
    // Share updates have the same record type as offset commits, but each of them counts.
    boolean hasCommits = topic.equals(Topic.GROUP_METADATA_TOPIC_NAME);
    int ordinal = 0;
    int at = bytes.position();
    for (RecordBatch batch : window.batches()) {
      batch.ensureValid();
      if (window.isPlain(batch)) {
        cursor.begin(at, batch.sizeInBytes());
        while (cursor.next()) {
          if (hasCommits) {
            window.superseded.add(cursor, ordinal++);
          }
        }
      } else if (batch.isCompressed()) {
        window.look(batch, at);
      }
      at += batch.sizeInBytes();
    }
    return window;
  }

  /// Coordinators write what can be opened. Any client can write here, too, by the name of Kafka's
  /// admin client, and must not take the groups of this partition down.
  private void look(RecordBatch batch, int at) {
    try {
      ByteBuffer whole = bytes.slice(at, batch.sizeInBytes());
      if (batch.magic() == RecordBatch.MAGIC_VALUE_V2) {
        RecordStream.check(whole, BatchLimits.WHOLE_RECORD);
      } else {
        OldBatch.check(whole);
      }
    } catch (UnreadableBatchException e) {
      if (e.reason() == UnreadableBatchException.Reason.NO_CODEC) {
        throw new CorruptRecordException(e.getMessage());
      }
      unreadable.add(batch.baseOffset());
      LOG.error(
          "Offsets {} to {} of a coordinator's log are left out: {}",
          batch.baseOffset(),
          batch.lastOffset(),
          e.getMessage());
    }
  }

  /// Where the first batch begins whose checksum is wrong.
  ///
  /// @param offset of the first batch
  static long firstCorrupt(ByteBuffer bytes, long offset) {
    long next = offset;
    for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
      if (!batch.isValid()) {
        break;
      }
      next = batch.nextOffset();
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

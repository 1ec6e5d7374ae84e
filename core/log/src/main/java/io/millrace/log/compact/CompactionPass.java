package io.millrace.log.compact;

import io.millrace.log.Compactable.LastBatch;
import io.millrace.log.codec.OldBatch;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.segment.AbortedTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One pass of compaction over batches, wherever they lie. First keys are mapped. Then all batches
/// are rewritten, in order and from the log's first one on. Not thread-safe.
///
/// A deleted key stays deleted: a tombstone is removed only by a pass that has mapped its key and
/// has rewritten every batch before it. That pass has removed the key's older records itself,
/// whatever earlier passes or releases have skipped.
public final class CompactionPass {

  private static final Logger LOG = LoggerFactory.getLogger(CompactionPass.class);

  /// Key types in `__consumer_offsets`: 0 and 1 are commits, and 2 is a whole classic group.
  private static final short FIRST_MEMBER_KEY_TYPE = 3;

  private boolean keepsMemberRecords;
  private final TopicPartition partition;
  private final KeyOffsets latest;
  private final List<AbortedTransaction> aborted;
  private final TransactionFates fates;
  private final long dirtyFrom;
  private final long nowMs;
  private long mappedBelow;
  private long decompressedBytes;
  private boolean mappedTombstone;
  private long firstHorizonMs = Long.MAX_VALUE;

  /// @param dirtyFrom what lies below was compacted before
  /// @param aborted all transactions that touch the batches
  public CompactionPass(
      TopicPartition partition,
      long dirtyFrom,
      long nowMs,
      List<AbortedTransaction> aborted,
      KeyTables tables) {
    this.partition = partition;
    this.latest = new KeyOffsets(tables);
    this.aborted = aborted;
    this.fates = new TransactionFates(aborted);
    this.dirtyFrom = dirtyFrom;
    this.nowMs = nowMs;
    this.mappedBelow = dirtyFrom;
  }

  /// All keys of the dirty records below are in the map. It may lie within a batch.
  public long mappedBelow() {
    return mappedBelow;
  }

  /// Whether a dirty or an expired tombstone is in the map.
  boolean hasMappedTombstone() {
    return mappedTombstone;
  }

  /// No tombstone that stays after this pass expires earlier.
  long nextHorizonMs(long tombstoneMs) {
    if (!mappedTombstone) {
      return firstHorizonMs;
    }
    long addedMs = latest.isHalfFull() ? 0 : Math.min(tombstoneMs, Long.MAX_VALUE - nowMs);
    return Math.min(firstHorizonMs, nowMs + addedMs);
  }

  /// The bytes of records that were read to map keys.
  long decompressedBytes() {
    return decompressedBytes;
  }

  /// Whether [#map] needs more than the header of a batch.
  boolean isMapped(BatchScanner batch) {
    return batch.lastOffset() >= dirtyFrom || (hasExpired(batch) && !latest.isHalfFull());
  }

  private boolean hasExpired(BatchScanner batch) {
    return horizonMs(batch) <= nowMs;
  }

  /// When the tombstones of a batch expire; [Long#MAX_VALUE] if that is not set.
  private static long horizonMs(BatchScanner batch) {
    ByteBuffer header = batch.header();
    return batch.magic() >= RecordBatch.MAGIC_VALUE_V2
            && BatchHeader.hasDeleteHorizon(header, batch.at())
            && !BatchHeader.isControl(header, batch.at())
            && BatchHeader.baseTimestamp(header, batch.at()) >= 0
        ? BatchHeader.baseTimestamp(header, batch.at())
        : Long.MAX_VALUE;
  }

  /// Notes the keys of dirty records, and of the expired tombstones before them. Those take at most
  /// half of the map, and the rest waits for a later pass.
  ///
  /// @return false if the map is full
  public boolean map(BatchScanner batches) throws IOException {
    boolean expired = hasExpired(batches);
    if (!expired) {
      firstHorizonMs = Math.min(firstHorizonMs, horizonMs(batches));
    }
    if (!isMapped(batches)) {
      return true;
    }
    ByteBuffer bytes = bytes(batches);
    MutableRecordBatch batch =
        MemoryRecords.readableRecords(bytes.duplicate()).batches().iterator().next();
    if (batch.isControlBatch()) {
      fates.isIdle(batch);
    } else if (!fates.isAborted(batch) && !mapRecords(batch, bytes, expired)) {
      return false;
    }
    mappedBelow = Math.max(mappedBelow, batch.nextOffset());
    return true;
  }

  /// What cannot be read as a whole stays, and must not drive out what can. So a compressed batch
  /// is read twice. Others were validated when they were appended.
  private boolean mapRecords(MutableRecordBatch batch, ByteBuffer bytes, boolean expired) {
    try {
      if (batch.magic() < RecordBatch.MAGIC_VALUE_V2) {
        for (Record record : OldBatch.records(bytes)) {
          mappedTombstone |= !record.hasValue();
          if (record.hasKey() && !mapKey(record.key(), record.offset())) {
            return false;
          }
        }
        return true;
      }
      if (batch.isCompressed()) {
        try (RecordStream records = RecordStream.openStored(bytes)) {
          while (records.next()) {
            decompressedBytes += records.recordSize();
          }
        }
      }
      try (RecordStream records = RecordStream.openStored(bytes)) {
        while (records.next()) {
          ByteBuffer key = records.comparableKey();
          boolean wanted =
              records.offset() >= dirtyFrom
                  || (expired && !records.hasValue() && !latest.isHalfFull());
          mappedTombstone |= wanted && !records.hasValue();
          if (key != null && wanted && !mapKey(key, records.offset())) {
            return false;
          }
        }
      }
    } catch (UnreadableBatchException _) {
      // The rewriter keeps and reports it.
    }
    return true;
  }

  /// Called before the first batch.
  void keepMemberRecords(boolean keep) {
    keepsMemberRecords = keep;
  }

  private boolean isExempt(ByteBuffer key) {
    return keepsMemberRecords
        && key.remaining() >= Short.BYTES
        && key.getShort(key.position()) >= FIRST_MEMBER_KEY_TYPE;
  }

  private boolean mapKey(ByteBuffer key, long offset) {
    if (!isExempt(key) && !latest.put(key, offset)) {
      mappedBelow = Math.max(mappedBelow, offset);
      return false;
    }
    return true;
  }

  /// Hands the memory for keys on to the next pass. No rewriter may be used afterwards.
  public void release() {
    latest.release();
  }

  private static ByteBuffer bytes(BatchScanner batches) throws IOException {
    return batches.whole().duplicate().clear().slice(batches.at(), batches.size());
  }

  /// Ends the mapping.
  ///
  /// @param lastBatches by producer id
  public Rewriter rewriter(long tombstoneMs, Map<Long, LastBatch> lastBatches) {
    TransactionFates anew = new TransactionFates(aborted);
    return new Rewriter(
        partition,
        new Survivors(nowMs, tombstoneMs, latest, this::isExempt, mappedBelow, anew, lastBatches),
        anew);
  }

  /// The second half of a pass.
  public static final class Rewriter {
    private final TopicPartition partition;
    private final Survivors survivors;
    private final TransactionFates fates;
    private final BatchRewrite rewrite;
    private boolean changed;

    private Rewriter(TopicPartition partition, Survivors survivors, TransactionFates fates) {
      this.partition = partition;
      this.survivors = survivors;
      this.fates = fates;
      this.rewrite = new BatchRewrite(survivors);
    }

    /// What stays of the current batch, valid until the next call.
    ///
    /// @param last whether it ends a new segment
    public ByteBuffer staying(BatchScanner batches, boolean last) throws IOException {
      ByteBuffer batch = bytes(batches);
      survivors.endsSegment(last);
      try {
        ByteBuffer staying = rewrite.of(batch);
        changed |= staying != batch && !staying.equals(batch);
        return staying;
      } catch (UnreadableBatchException e) {
        // One line a pass: there may be thousands.
        if (survivors.keepTombstones()) {
          LOG.warn(
              "{}: compaction skipped offsets {} to {}, and keeps all later tombstones: {}",
              partition,
              batches.baseOffset(),
              batches.lastOffset(),
              e.getMessage());
        }
        // Consumers may be able to read it, or its producer may want to know.
        return batch;
      }
    }

    /// Whether the current batch keeps an expired tombstone only because its key is not mapped.
    public boolean hasDeferredTombstone() {
      return survivors.hasDeferredTombstone();
    }

    long decompressedBytes() {
      return rewrite.decompressedBytes();
    }

    /// The entries for the transaction index, of the markers since the last call.
    public List<AbortedTransaction> takeAborted() {
      return fates.takeStaying();
    }

    /// Whether a batch went, or changed, since the last call.
    public boolean takeChanged() {
      boolean was = changed;
      changed = false;
      return was;
    }
  }
}

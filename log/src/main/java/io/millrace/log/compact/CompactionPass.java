package io.millrace.log.compact;

import io.millrace.log.Compactable.LastBatch;
import io.millrace.log.codec.BatchLimits;
import io.millrace.log.codec.OldBatch;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.segment.AbortedTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One pass of compaction over batches, wherever they lie. First the dirty batches are mapped. Then
/// all batches are rewritten, in order and from the log's first one on. Not thread-safe.
public final class CompactionPass {

  private static final Logger LOG = LoggerFactory.getLogger(CompactionPass.class);

  private final TopicPartition partition;
  private final KeyOffsets latest;
  private final Predicate<ByteBuffer> separate;
  private final List<AbortedTransaction> aborted;
  private final TransactionFates fates;
  private long mappedBelow;

  /// Batches that cannot be opened.
  private int unreadable;

  /// @param dirtyFrom what lies below was compacted before
  /// @param aborted all transactions that touch the batches
  public CompactionPass(
      TopicPartition partition,
      long dirtyFrom,
      List<AbortedTransaction> aborted,
      KeyTables tables) {
    this.partition = partition;
    this.latest = new KeyOffsets(tables);
    this.separate = SeparateKeys.of(partition.topic());
    this.aborted = aborted;
    this.fates = new TransactionFates(aborted);
    this.mappedBelow = dirtyFrom;
  }

  /// All keys below are in the map.
  public long mappedBelow() {
    return mappedBelow;
  }

  /// Notes the keys of a batch.
  ///
  /// @return false where there is no room for them
  public boolean map(BatchScanner batches) throws IOException {
    ByteBuffer bytes = bytes(batches);
    MutableRecordBatch batch =
        MemoryRecords.readableRecords(bytes.duplicate()).batches().iterator().next();
    if (batch.lastOffset() < mappedBelow) {
      return true;
    }
    if (batch.isControlBatch()) {
      fates.isIdle(batch);
    } else if (!fates.isAborted(batch)) {
      if (!mapRecords(batch, bytes)) {
        return false;
      }
    }
    mappedBelow = batch.nextOffset();
    return true;
  }

  /// All or none: what cannot be read as a whole stays, and must not drive out what can. So a
  /// compressed batch is read twice. Others were looked through when they were appended.
  private boolean mapRecords(MutableRecordBatch batch, ByteBuffer bytes) {
    try {
      if (batch.magic() < RecordBatch.MAGIC_VALUE_V2) {
        for (Record record : OldBatch.records(bytes)) {
          if (record.hasKey() && !mapKey(record.key(), record.offset())) {
            return false;
          }
        }
        return true;
      }
      long most = BatchLimits.compactedContentOf(bytes.remaining());
      if (batch.isCompressed()) {
        RecordStream.check(bytes, most);
      }
      try (RecordStream records = RecordStream.open(bytes, most)) {
        while (records.next()) {
          ByteBuffer key = records.key();
          if (key != null && !mapKey(key, records.offset())) {
            return false;
          }
        }
      }
    } catch (UnreadableBatchException e) {
      // One line a pass: a client may have sent thousands.
      if (++unreadable == 1) {
        LOG.warn(
            "{}: compaction skipped offsets {} to {}: {}",
            partition,
            batch.baseOffset(),
            batch.lastOffset(),
            e.getMessage());
      }
    }
    return true;
  }

  private boolean mapKey(ByteBuffer key, long offset) {
    return !separate.test(key) || latest.put(key, offset);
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
  public Rewriter rewriter(long nowMs, long tombstoneMs, Map<Long, LastBatch> lastBatches) {
    TransactionFates anew = new TransactionFates(aborted);
    return new Rewriter(
        new Survivors(nowMs, tombstoneMs, latest, separate, mappedBelow, anew, lastBatches), anew);
  }

  /// The second half of a pass.
  public static final class Rewriter {
    private final Survivors survivors;
    private final TransactionFates fates;
    private final BatchRewrite rewrite;
    private boolean changed;

    private Rewriter(Survivors survivors, TransactionFates fates) {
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
        // Consumers may be able to read it, or its producer may want to know.
        return batch;
      }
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

package io.millrace.simulation.client.transaction;

import io.millrace.simulation.audit.ChecksumsHold;
import io.millrace.simulation.audit.StableIsCommitted;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/// What a leader has given of a partition with transactions.
///
/// @param from the offset that was asked for; the first batch may begin before it
public record Poll(TopicPartition partition, long from, FetchResponseData.PartitionData data) {

  private Iterable<? extends RecordBatch> batches() {
    return data.records() instanceof Records records ? records.batches() : List.of();
  }

  /// Whether all checksums hold. A wrong one fails the run, unless damage is allowed.
  public boolean isSound(String reader, boolean damageAllowed) {
    try {
      batches().forEach(RecordBatch::ensureValid);
      return true;
    } catch (CorruptRecordException e) {
      if (!damageAllowed) {
        throw ChecksumsHold.broken(reader, partition, e);
      }
      return false;
    }
  }

  /// Where the following poll begins.
  public long next() {
    long next = from;
    for (RecordBatch batch : batches()) {
      next = Math.max(next, batch.nextOffset());
    }
    return next;
  }

  /// Whether nothing is behind it, and no transaction is open.
  public boolean isAtEnd() {
    return next() >= data.highWatermark() && data.lastStableOffset() == data.highWatermark();
  }

  /// Everything, with markers and what was aborted.
  public List<RecordBatch> all() {
    List<RecordBatch> all = new ArrayList<>();
    for (RecordBatch batch : batches()) {
      if (batch.lastOffset() >= from) {
        all.add(batch);
      }
    }
    return all;
  }

  /// What a consumer with `isolation.level=read_committed` gives to its application: not what the
  /// answer names as aborted.
  public List<Record> committedRecords() {
    ArrayDeque<AbortedTransaction> ahead = new ArrayDeque<>();
    if (data.abortedTransactions() != null) {
      data.abortedTransactions().stream()
          .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
          .forEach(ahead::add);
    }
    List<Record> found = new ArrayList<>();
    Set<Long> aborted = new TreeSet<>();
    for (RecordBatch batch : batches()) {
      StableIsCommitted.checkServed(partition, batch.lastOffset(), data.lastStableOffset());
      while (!ahead.isEmpty() && ahead.getFirst().firstOffset() <= batch.lastOffset()) {
        aborted.add(ahead.removeFirst().producerId());
      }
      if (batch.isControlBatch()) {
        // Compaction may leave the header of a marker.
        if (batch.iterator().hasNext() && !isCommit(batch)) {
          aborted.remove(batch.producerId());
        }
      } else if (!batch.isTransactional() || !aborted.contains(batch.producerId())) {
        for (Record record : batch) {
          if (record.offset() >= from) {
            found.add(record);
          }
        }
      }
    }
    return found;
  }

  /// @param marker a batch that ends a transaction
  private static boolean isCommit(RecordBatch marker) {
    return ControlRecordType.parse(marker.iterator().next().key()) == ControlRecordType.COMMIT;
  }
}

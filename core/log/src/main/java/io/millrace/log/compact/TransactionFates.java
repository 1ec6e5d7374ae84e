package io.millrace.log.compact;

import io.millrace.log.segment.AbortedTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Tells of batches, as they come by in order, whether their transaction was aborted, and of a
/// transaction's marker whether there is still anything that needs it.
///
/// An aborted record says nothing of its key, so it must not drive out an older one; and it goes
/// itself. A marker stays as long as there is a record of its transaction.
final class TransactionFates {

  /// By first offset; those whose first batch has not come by.
  private final ArrayDeque<AbortedTransaction> ahead;

  /// By producer: the last aborted transaction that has begun.
  private final Map<Long, AbortedTransaction> aborted = new LinkedHashMap<>();

  /// Producers of which a record has come by that was not taken out, in a transaction under way.
  private final Set<Long> kept = new HashSet<>();

  /// Aborted transactions with batches that came by; their entries in the index stay.
  private final Set<Long> seen = new HashSet<>();

  private final List<AbortedTransaction> stay = new ArrayList<>();

  /// @param all aborted transactions that touch what comes by
  TransactionFates(List<AbortedTransaction> all) {
    List<AbortedTransaction> sorted = new ArrayList<>(all);
    sorted.sort(Comparator.comparingLong(AbortedTransaction::firstOffset));
    ahead = new ArrayDeque<>(sorted);
  }

  /// Whether a batch of records belongs to an aborted transaction.
  boolean isAborted(RecordBatch batch) {
    if (!batch.isTransactional()) {
      return false;
    }
    comeTo(batch.lastOffset());
    long producer = batch.producerId();
    AbortedTransaction latest = aborted.get(producer);
    // Reading may begin behind the marker.
    if (latest != null && latest.lastOffset() > batch.baseOffset()) {
      seen.add(producer);
      return true;
    }
    kept.add(producer);
    return false;
  }

  /// Whether nothing came by that this marker decides on.
  boolean isIdle(RecordBatch marker) {
    comeTo(marker.lastOffset());
    long producer = marker.producerId();
    ControlRecordType type = typeOf(marker);
    if (type == ControlRecordType.ABORT) {
      AbortedTransaction ended = aborted.remove(producer);
      boolean had = seen.remove(producer);
      if (ended != null && had) {
        stay.add(ended);
      }
      return !had;
    }
    return type == ControlRecordType.COMMIT && !kept.remove(producer);
  }

  /// Aborted transactions whose marker came by since the last call, and that batches belong to.
  List<AbortedTransaction> takeStaying() {
    List<AbortedTransaction> taken = List.copyOf(stay);
    stay.clear();
    return taken;
  }

  private void comeTo(long offset) {
    while (!ahead.isEmpty() && ahead.getFirst().firstOffset() <= offset) {
      AbortedTransaction next = ahead.removeFirst();
      aborted.put(next.producerId(), next);
    }
  }

  private static ControlRecordType typeOf(RecordBatch marker) {
    // Coordinators compress none; it would have to be opened as a client's.
    if (!marker.isCompressed()) {
      for (Record record : marker) {
        return ControlRecordType.parse(record.key());
      }
    }
    // Only its header is left.
    return ControlRecordType.UNKNOWN;
  }
}

package io.millrace.log;

import io.millrace.log.segment.AbortedTransaction;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/// What a consumer with `read_committed` makes of one answer: a producer's batches are passed over
/// from where an aborted transaction of its begins, until an abort marker comes.
final class CommittedView {

  private final ArrayDeque<AbortedTransaction> ahead;
  private final Set<Long> aborted = new HashSet<>();

  CommittedView(List<AbortedTransaction> transactions) {
    ahead =
        new ArrayDeque<>(
            transactions.stream()
                .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                .toList());
  }

  /// Whether the records of the answer's next batch are for users.
  boolean shows(RecordBatch batch) {
    while (!ahead.isEmpty() && ahead.getFirst().firstOffset() <= batch.lastOffset()) {
      aborted.add(ahead.removeFirst().producerId());
    }
    if (!batch.isControlBatch()) {
      return !(batch.isTransactional() && aborted.contains(batch.producerId()));
    }
    for (Record record : batch) {
      if (ControlRecordType.parse(record.key()) == ControlRecordType.ABORT) {
        aborted.remove(batch.producerId());
      }
    }
    return false;
  }
}

package io.millrace.simulation.client.reader;

import io.millrace.simulation.audit.AnsweredSoon;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.model.Explanations;
import io.millrace.simulation.model.ReadsAgree;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;

/// The checks of the readers of a topic that has neither transactions nor compaction.
///
/// @param newestEpoch the highest in which any node has led a partition. A leader of an earlier one
///   need not know what has happened since
/// @param mayBeCorrupt whether a batch may have a wrong checksum now; it is read again
public record ReadRules(
    Explanations explanations,
    AnsweredSoon soon,
    ToIntFunction<TopicPartition> newestEpoch,
    BooleanSupplier mayBeCorrupt) {

  ReadsAgree reads() {
    return explanations.model().reads(explanations.cluster());
  }

  /// The end of the records that a leader in this epoch must know to be committed.
  long committedEnd(TopicPartition partition, int epoch) {
    return epoch == newestEpoch.applyAsInt(partition) ? reads().committedEnd(partition) : 0;
  }

  /// The offset below which a leader in this epoch must have deleted all records.
  long trimmedBelow(TopicPartition partition, int epoch) {
    return epoch == newestEpoch.applyAsInt(partition) ? reads().trimmedBelow(partition) : 0;
  }

  /// A leader lacks an offset that was committed, or has skipped it.
  void onAbsent(String reader, TopicPartition partition, long offset) {
    if (!explanations.mayBeTrimmed(partition, offset)) {
      throw new InvariantBroken(
              ReadsAgree.class, reader + " cannot read offset " + offset + " of " + partition)
          .at(partition);
    }
  }
}

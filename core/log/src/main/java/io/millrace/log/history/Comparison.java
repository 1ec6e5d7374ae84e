package io.millrace.log.history;

import java.util.List;
import org.apache.kafka.common.record.internal.Records;

/// How the local copy of a partition relates to another copy.
///
/// A `verifiedEnd` means that the other copy's history contains each data record that the local
/// copy has below that offset.
public sealed interface Comparison {
  Comparison SAME = new Same();

  /// The maximum unless the copies differ, or cannot be compared.
  default long verifiedEnd() {
    return Long.MAX_VALUE;
  }

  /// The copies have one history, and end at the same offset.
  record Same() implements Comparison {}

  /// The local copy continues the other one, which ends at `offset`.
  record Ahead(long offset) implements Comparison {}

  /// The other copy continues the local one, which ends at `offset`.
  record Behind(long offset) implements Comparison {}

  /// The histories differ at `offset`, and may differ from `verifiedEnd` on.
  record Diverged(long offset, @Override long verifiedEnd, Evidence evidence)
      implements Comparison {

    /// Leader epochs, or a recorded switch, locate the divergence.
    public static Diverged byEpochs(long offset) {
      return new Diverged(offset, offset, Evidence.EPOCHS);
    }
  }

  /// The records from `verifiedEnd` on cannot be compared.
  record Unknown(Reason reason, @Override long verifiedEnd) implements Comparison {}

  /// The histories differ at `offset`, and perhaps earlier. The end of `epoch` in the other copy
  /// shows that.
  record NeedEpochEnd(int epoch, long offset) implements Comparison {}

  /// The comparison continues once the caller has read from one copy.
  sealed interface NeedBatches extends Comparison permits BatchSearch {
    Side side();

    long offset();

    /// @param batches consecutive ones, from the first that ends at or above [#offset]; empty only
    ///   if the copy has no more
    Comparison onRead(List<Batch> batches);

    default Comparison onRead(Records batches) {
      return onRead(Batch.allOf(batches));
    }

    /// @param nextOffset where the copy may be readable again; the maximum if that is not known
    Comparison onUnreadable(long nextOffset);
  }

  enum Side {
    LOCAL,
    OTHER
  }

  enum Evidence {
    /// The other copy has a later leader epoch there, as after an election.
    EPOCHS,
    /// It has other records in the same epoch, or an earlier epoch, as after a restore.
    RECORDS
  }

  enum Reason {
    /// One copy has deleted the offsets that would decide.
    TRIMMED,
    /// Compaction has left no record that both copies have.
    COMPACTED,
    /// A batch is corrupt, or its storage does not respond.
    UNREADABLE,
    /// The local range is corrupt, and the other copy's batches cannot be written over it.
    OTHER_SIZE
  }
}

package io.millrace.log.history;

import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.epoch.EpochsView;
import io.millrace.log.history.Comparison.Diverged;
import io.millrace.log.history.Comparison.Evidence;
import io.millrace.log.history.Comparison.Reason;
import io.millrace.log.history.Comparison.Unknown;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Compares two copies of a partition.
///
/// They have the same history up to an offset if both have the same record there, in a batch with
/// the same offsets, leader epoch and producer. That rests on one assumption: histories that have
/// diverged do not join again.
///
/// Leader epochs alone prove a difference. They prove equality only among the replicas of one
/// cluster, because a cluster that was restored from a backup may reuse them.
public final class Histories {

  private Histories() {}

  /// Compares by leader epochs (KIP-279).
  ///
  /// @param otherEnd the other copy's end of the local copy's last epoch, or of an earlier one that
  ///   [Comparison.NeedEpochEnd] has asked for
  public static Comparison compareEpochs(EpochsView local, long endOffset, EpochEnd otherEnd) {
    long offset = commonEndLimit(local, endOffset, otherEnd);
    int epoch = local.epochForOffset(offset - 1);
    if (epoch >= 0 && epoch < otherEnd.epoch()) {
      return new Comparison.NeedEpochEnd(epoch, offset);
    }
    return offset < endOffset
        ? Diverged.byEpochs(offset)
        : compareEnds(offset, otherEnd.endOffset());
  }

  /// The end of the last epoch that both copies may have. They differ from there on.
  public static long commonEndLimit(EpochsView local, long endOffset, EpochEnd otherEnd) {
    EpochEnd own = local.endOffsetFor(otherEnd.epoch(), endOffset);
    if (!own.isDefined()) {
      return Math.min(otherEnd.endOffset(), endOffset);
    }
    if (own.epoch() != otherEnd.epoch()) {
      return Math.min(own.endOffset(), endOffset);
    }
    return Math.min(Math.min(own.endOffset(), otherEnd.endOffset()), endOffset);
  }

  /// Compares by records, backwards from the lower end. The result is [Comparison.NeedBatches]
  /// until the last record that both copies have is found.
  public static Comparison compareRecords(Extent local, Extent other) {
    return BatchSearch.start(local, other);
  }

  /// Compares the histories up to the end of a local batch.
  ///
  /// @param other the other copy's first batch that ends at or above the local batch's base offset
  /// @return [Comparison.Same], [Diverged] or [Unknown]. One batch verifies nothing below itself
  ///   unless it is the same, so the `verifiedEnd` is 0
  public static Comparison compareBatches(Batch local, Batch other) {
    if (local.isCorrupt() || other.isCorrupt()) {
      return new Unknown(Reason.UNREADABLE, 0);
    }
    boolean hasEpochs = local.leaderEpoch() >= 0 && other.leaderEpoch() >= 0;
    if (hasEpochs && other.leaderEpoch() < local.leaderEpoch()) {
      return diverged(local, Evidence.RECORDS);
    }
    if (other.baseOffset() > local.lastOffset() || local.baseOffset() > other.lastOffset()) {
      return new Unknown(Reason.COMPACTED, 0);
    }
    if (hasEpochs && other.leaderEpoch() > local.leaderEpoch()) {
      return diverged(local, Evidence.EPOCHS);
    }
    boolean sameFrame =
        local.baseOffset() == other.baseOffset()
            && local.lastOffset() == other.lastOffset()
            && local.producerId() == other.producerId()
            && local.control() == other.control();
    if (!sameFrame && local.hasFixedOffsets() && other.hasFixedOffsets()) {
      return diverged(local, Evidence.RECORDS);
    }
    if (sameFrame && local.checksum() == other.checksum() && !local.empty()) {
      return Comparison.SAME;
    }
    if (local.records() instanceof RecordBatch mine
        && other.records() instanceof RecordBatch theirs) {
      return compareContent(local, mine, theirs);
    }
    return local.original() && other.original()
        ? diverged(local, Evidence.RECORDS)
        : new Unknown(Reason.COMPACTED, 0);
  }

  /// Compaction may have removed records from either batch, and changed their encoding.
  private static Comparison compareContent(Batch local, RecordBatch mine, RecordBatch theirs) {
    Map<Long, SimpleRecord> byOffset = new HashMap<>();
    Comparison result = new Unknown(Reason.COMPACTED, 0);
    try {
      mine.forEach(record -> byOffset.put(record.offset(), new SimpleRecord(record)));
      for (Record record : theirs) {
        if (byOffset.get(record.offset()) instanceof SimpleRecord own) {
          if (!own.equals(new SimpleRecord(record))) {
            return diverged(local, Evidence.RECORDS);
          }
          result = Comparison.SAME;
        }
      }
    } catch (KafkaException _) {
      return new Unknown(Reason.UNREADABLE, 0);
    }
    return result;
  }

  private static Diverged diverged(Batch local, Evidence evidence) {
    return new Diverged(local.baseOffset(), 0, evidence);
  }

  /// The result for two ranges of the local copy, neither of which has verified a record. A
  /// difference outweighs an unknown result.
  public static Comparison join(Comparison earlier, Comparison later) {
    return earlier instanceof Diverged || later instanceof Comparison.Same ? earlier : later;
  }

  /// Completes the result of a [#join], once the records below `end` are known to be the same.
  public static Comparison verifiedBelow(long end, Comparison rest) {
    return switch (rest) {
      case Diverged it -> new Diverged(Math.max(end, it.offset()), end, it.evidence());
      case Comparison.Ahead it -> new Diverged(it.offset(), end, Evidence.RECORDS);
      case Unknown it -> new Unknown(it.reason(), end);
      default -> rest;
    };
  }

  /// Compares replicas by their offsets and last epochs alone. A fetch confirms
  /// [Comparison.Behind], because the other replica then compares epochs.
  public static Comparison compareExtents(Extent local, Extent other) {
    if (other.endOffset() <= local.endOffset() || other.lastEpoch() >= local.lastEpoch()) {
      return compareEnds(local.endOffset(), other.endOffset());
    }
    return other.startOffset() > local.endOffset()
        ? new Unknown(Reason.TRIMMED, local.startOffset())
        : new Diverged(local.endOffset(), local.startOffset(), Evidence.RECORDS);
  }

  /// For copies that are known to have one history.
  public static Comparison compareEnds(long localEnd, long otherEnd) {
    if (localEnd == otherEnd) {
      return Comparison.SAME;
    }
    return localEnd > otherEnd ? new Comparison.Ahead(otherEnd) : new Comparison.Behind(localEnd);
  }
}

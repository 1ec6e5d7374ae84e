package io.millrace.tiering.catalog;

import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.history.Comparison;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.transfer.Call;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// The leader's log, as far as a [CatalogRecovery] needs it.
///
/// @param firstOpenOffset the start of the first open transaction, or [Long#MAX_VALUE]
/// @param compacted whether the topic's policy is `compact` now
public record LocalLog(
    long logStartOffset,
    long localStartOffset,
    long logEndOffset,
    long firstOpenOffset,
    LeaderEpochs epochs,
    boolean compacted,
    Comparer comparer,
    Saver saver) {

  /// Compares stored records with local ones.
  @FunctionalInterface
  public interface Comparer {
    /// @param then gets `Same`, `Diverged` or `Unknown`. Offsets that have left the disk count as
    ///   verified
    void compare(List<RemoteLogSegmentMetadata> ascending, Completion<Comparison> then);
  }

  /// Saves remote records that the log lacks, and has `health` report them.
  @FunctionalInterface
  public interface Saver {
    /// @param id equal for repeated calls
    /// @param ascending each segment counts until the next one begins
    Call<Done> save(Uuid id, long startOffset, List<RemoteLogSegmentMetadata> ascending);
  }

  /// For a replica that has lost its log.
  public static LocalLog empty(Saver saver) {
    return new LocalLog(
        0,
        Long.MAX_VALUE,
        Long.MAX_VALUE,
        Long.MAX_VALUE,
        new LeaderEpochs(),
        false,
        (_, then) -> then.onDone(Comparison.SAME),
        saver);
  }

  /// Whether the leader epochs show that the segment has other records. They do not after a restore
  /// of all disks.
  boolean lacks(RemoteSegment segment) {
    long last = segment.endOffset() - 1;
    return last >= logEndOffset
        || (last >= logStartOffset
            && epochs.epochForOffset(last) >= 0
            && !segment.belongsTo(epochs));
  }

  boolean isEmpty() {
    return localStartOffset == Long.MAX_VALUE;
  }
}

package io.millrace.trash;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/// Decides when the folder of a reassigned replica may be deleted, whether its broker was running,
/// suspended, cut off or down: once [#isReplicated] holds, and [#leaderHasRecords] confirms it.
/// Thread-safe; no method blocks.
public interface MovedReplicas {

  /// What a broker knew of such a replica when it set the folder aside.
  ///
  /// @param restores how often the metadata had been restored
  /// @param epoch see `ClosedLog`
  /// @param highWatermark the last known one, which after a restart is the checkpointed one or 0
  /// @param endOffset see `ClosedLog`
  /// @param handoverEpoch see [DeletionReason.Reassigned]
  record Mark(int restores, int epoch, long highWatermark, long endOffset, int handoverEpoch) {
    /// Whether the replica took part in its partition until its removal.
    public boolean isHandedOver() {
      return handoverEpoch >= 0;
    }
  }

  /// How often the metadata has been restored.
  int restores();

  /// Whether the partition exists, and confirmed metadata has no replica of it on this broker.
  boolean isMoved(TopicIdPartition partition);

  /// Whether the metadata shows a leader, and neither an unclean election nor a restore since the
  /// mark. Unless the replica was handed over, it must also show several replicas, all in sync.
  boolean isReplicated(TopicIdPartition partition, Mark mark);

  /// Whether the metadata shows no leader, or an unclean election or a restore since the mark.
  boolean mayHaveLostRecords(TopicIdPartition partition, Mark mark);

  /// The last leader epoch that is known to follow the marked one through clean elections alone.
  /// When it changes, so may the result of [#leaderHasRecords].
  int lastCleanEpoch(TopicIdPartition partition, Mark mark);

  /// Asks the leader whether its log has every marked record that may have been committed, because
  /// not every loss is a recorded unclean election. Fails if the leader cannot tell now.
  CompletableFuture<Boolean> leaderHasRecords(TopicIdPartition partition, Mark mark);
}

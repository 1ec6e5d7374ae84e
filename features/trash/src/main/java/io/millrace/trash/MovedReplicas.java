package io.millrace.trash;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/// Decides when the folder of a replica that was reassigned during its broker's absence is not
/// needed any more. Thread-safe; no method blocks.
public interface MovedReplicas {

  /// What a broker knew of such a replica when it found the folder.
  ///
  /// @param restores how often the metadata had been restored
  /// @param epoch the leader epoch of the last record; -1 without one
  /// @param highWatermark as last checkpointed; 0 without a checkpoint
  /// @param endOffset 0 without a record
  record Mark(int restores, int epoch, long highWatermark, long endOffset) {}

  /// How often the metadata has been restored. Null unless the partition exists, and has no replica
  /// on this broker.
  @Nullable Integer restoresIfMoved(TopicIdPartition partition);

  /// Whether the metadata shows several replicas, all in sync, and neither an unclean election nor
  /// a restore since the mark.
  boolean isReplicated(TopicIdPartition partition, Mark mark);

  /// Asks the leader whether its log has every marked record that may have been committed, because
  /// not every loss is a recorded unclean election. Fails if the leader cannot tell now.
  CompletableFuture<Boolean> leaderHasRecords(TopicIdPartition partition, Mark mark);
}

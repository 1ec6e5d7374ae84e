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
  /// @param epoch the leader epoch of the record before `committedOffset`; -1 without one
  record Mark(int restores, int epoch, long committedOffset) {}

  /// Null unless the partition exists, and has no replica on this broker.
  @Nullable Mark mark(TopicIdPartition partition, int epoch, long committedOffset);

  /// Whether the metadata shows several replicas, all in sync, and neither an unclean election nor
  /// a restore since the mark.
  boolean isReplicated(TopicIdPartition partition, Mark mark);

  /// Asks the leader whether its log continues the marked records, because not every unclean
  /// election is recorded. Fails if the leader cannot tell now.
  CompletableFuture<Boolean> leaderHasRecords(TopicIdPartition partition, Mark mark);
}

package io.millrace.coordination.transaction;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// Deleted topics that can return with their records. They get no markers, so a transaction that
/// wrote to one must not commit, and a commit that was already decided must be recorded for the
/// restore. Thread-safe; no method blocks.
public interface RestorableTopics {
  RestorableTopics NONE = new RestorableTopics() {};

  /// The ids of those that had these partitions, and were deleted after a transaction began.
  ///
  /// @param metadataOffset of the coordinator's image at that time; -1 if only the time is known
  default List<Uuid> deletedSince(
      Set<TopicPartition> partitions, long metadataOffset, long startMs) {
    return List.of();
  }

  /// Completes when it is durable that the producer's open transaction in these topics is
  /// committed.
  default CompletableFuture<Void> recordCommit(long producerId, List<Uuid> topicIds) {
    return CompletableFuture.completedFuture(null);
  }
}

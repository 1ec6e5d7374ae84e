package io.millrace.trash;

import org.apache.kafka.common.TopicIdPartition;

/// The trash of all brokers, for a leader whose own trash lacks an item because its disk was
/// replaced, or its replica is new. Thread-safe; does not block.
@FunctionalInterface
public interface ClusterTrash {
  ClusterTrash NONE = (_, _) -> Long.MAX_VALUE;

  /// The first offset that any broker keeps of the records that were removed before this time.
  ///
  /// @return [Long#MAX_VALUE] for none; 0 while that is unknown
  long keptFrom(TopicIdPartition partition, long beforeNanos);
}

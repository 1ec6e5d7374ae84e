package io.millrace.coordination.log;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Where shards find their partitions.
@FunctionalInterface
public interface CoordinatorLogs {

  /// The partition while this node serves it as its leader, else null. Any thread, any time.
  @Nullable CoordinatorLog leading(TopicPartition partition);

  /// Whether the metadata names this node as the partition's leader. The replica may serve only
  /// later: its log is being truncated, or a full disk has no room for it. Any thread, any time.
  default boolean isElected(TopicPartition partition) {
    return leading(partition) != null;
  }
}

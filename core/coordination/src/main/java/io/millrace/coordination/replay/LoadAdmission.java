package io.millrace.coordination.replay;

import java.util.Collection;
import org.apache.kafka.common.TopicPartition;

/// Decides whether the heap can hold another shard. Thread-safe.
@FunctionalInterface
public interface LoadAdmission {
  LoadAdmission ALWAYS = (_, _, _) -> true;

  /// @param running how many other loads are running
  /// @param queued the shards that wait for their turn
  boolean admits(TopicPartition shard, int running, Collection<TopicPartition> queued);
}

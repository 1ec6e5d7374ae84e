package io.millrace.server.changes;

import io.millrace.replication.Partitions;
import io.millrace.replication.partition.Partition;
import org.apache.kafka.common.TopicPartition;

/// Which leaders have found a follower too slow. The metadata does not say who asked for an ISR.
@FunctionalInterface
public interface Lags {

  /// Of a node that is only a controller.
  Lags NONE = (_, _) -> false;

  /// Whether the partition's leader has found one, in that partition epoch or later.
  boolean foundSince(TopicPartition partition, int partitionEpoch);

  /// Of the partitions that a broker leads.
  static Lags of(Partitions partitions) {
    return (id, partitionEpoch) -> {
      Partition partition = partitions.table().partition(id);
      return partition != null && partition.foundLagSince(partitionEpoch);
    };
  }
}

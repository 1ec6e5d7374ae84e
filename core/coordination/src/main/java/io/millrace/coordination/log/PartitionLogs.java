package io.millrace.coordination.log;

import io.millrace.replication.Partitions;
import io.millrace.replication.partition.Partition;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The coordinator's logs among this broker's partitions.
public final class PartitionLogs implements CoordinatorLogs {
  private final Partitions partitions;
  private final SkippedBatches skipped;

  /// One a partition and leader epoch, since it remembers who listens. Shards of several loops look
  /// here.
  private final Map<TopicPartition, HostedPartitionLog> known = new ConcurrentHashMap<>();

  public PartitionLogs(Partitions partitions, SkippedBatches skipped) {
    this.partitions = partitions;
    this.skipped = skipped;
  }

  @Override
  public @Nullable CoordinatorLog leading(TopicPartition id) {
    Partition partition = partitions.table().partition(id);
    if (partition == null || !partition.isLeader()) {
      known.remove(id);
      return null;
    }
    int epoch = partition.leaderEpoch();
    return known.compute(
        id,
        (_, log) ->
            log != null && log.partition() == partition && log.leaderEpoch() == epoch
                ? log
                : new HostedPartitionLog(partition, epoch, skipped.of(id)));
  }

  @Override
  public boolean isElected(TopicPartition id) {
    return partitions.isElected(id);
  }

  /// The offsets at which loads are blocked now. Any thread.
  public Map<TopicPartition, Long> unreadableOffsets() {
    Map<TopicPartition, Long> offsets =
        new TreeMap<>(Comparator.comparing(TopicPartition::toString));
    known.forEach((id, log) -> {
      long offset = log.blockedAt();
      if (offset >= 0 && log.equals(leading(id))) {
        offsets.put(id, offset);
      }
    });
    return offsets;
  }
}

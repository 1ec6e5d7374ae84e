package io.millrace.coordination.transaction;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetrics;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetricsShard;
import org.apache.kafka.timeline.SnapshotRegistry;

/// Kafka's runtime asks for it; shards of transactions count nothing there.
final class QuietShardMetrics extends CoordinatorMetrics {

  private record Nothing(TopicPartition topicPartition) implements CoordinatorMetricsShard {

    @Override
    public void record(String sensor) {}

    @Override
    public void record(String sensor, double value) {}

    @Override
    public void commitUpTo(long offset) {}
  }

  @Override
  public CoordinatorMetricsShard newMetricsShard(
      SnapshotRegistry snapshots, TopicPartition partition) {
    return new Nothing(partition);
  }

  @Override
  public void activateMetricsShard(CoordinatorMetricsShard shard) {}

  @Override
  public void deactivateMetricsShard(CoordinatorMetricsShard shard) {}

  @Override
  public void onUpdateLastCommittedOffset(TopicPartition partition, long offset) {}
}

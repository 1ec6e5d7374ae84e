package org.apache.kafka.coordinator.share;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorMetrics;
import org.apache.kafka.server.share.SharePartitionKey;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.jspecify.annotations.NullMarked;

/// Makes Kafka's shard extensible from other packages.
@NullMarked
public abstract class ShareShardBridge extends ShareCoordinatorShard {
  protected ShareShardBridge(
      ShareCoordinatorConfig config,
      ShareCoordinatorMetrics metrics,
      TopicPartition partition,
      SnapshotRegistry snapshots,
      Time time) {
    super(
        new LogContext("[ShareCoordinator " + partition + "] "),
        config,
        metrics,
        metrics.newMetricsShard(snapshots, partition),
        snapshots,
        time);
  }

  /// The latest state of an initialized share-partition. It may not be committed yet.
  protected final ShareGroupOffset state(SharePartitionKey key) {
    return getShareStateMapValue(key);
  }
}

package io.millrace.coordination.transaction;

import io.millrace.coordination.shard.CoordinatorBudget;
import io.millrace.runtime.Invariant;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorExecutor;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetrics;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShardBuilder;
import org.apache.kafka.coordinator.common.runtime.CoordinatorTimer;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.jspecify.annotations.Nullable;

/// Kafka's runtime makes shards by this.
final class TransactionShardBuilder
    implements CoordinatorShardBuilder<TransactionShard, CoordinatorRecord> {

  private final ShardSurroundings surroundings;
  private final CoordinatorBudget budget;
  private @Nullable SnapshotRegistry snapshots;
  private @Nullable TopicPartition shard;

  TransactionShardBuilder(ShardSurroundings surroundings, CoordinatorBudget budget) {
    this.surroundings = surroundings;
    this.budget = budget;
  }

  @Override
  public TransactionShardBuilder withSnapshotRegistry(SnapshotRegistry registry) {
    snapshots = registry;
    return this;
  }

  @Override
  public TransactionShardBuilder withTopicPartition(TopicPartition partition) {
    shard = partition;
    return this;
  }

  @Override
  public TransactionShardBuilder withLogContext(LogContext context) {
    return this;
  }

  @Override
  public TransactionShardBuilder withTime(Time time) {
    return this;
  }

  @Override
  public TransactionShardBuilder withTimer(CoordinatorTimer<CoordinatorRecord> timer) {
    return this;
  }

  @Override
  public TransactionShardBuilder withExecutor(CoordinatorExecutor<CoordinatorRecord> executor) {
    return this;
  }

  @Override
  public TransactionShardBuilder withCoordinatorMetrics(CoordinatorMetrics metrics) {
    return this;
  }

  @Override
  public TransactionShard build() {
    return new TransactionShard(
        Invariant.present(shard, "partition"),
        Invariant.present(snapshots, "snapshot registry"),
        surroundings,
        budget);
  }
}

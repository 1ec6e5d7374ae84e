package io.millrace.coordination.shard;

import io.millrace.runtime.budget.Budget;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// A coordinator's budget, with space reserved for the shards that it has not loaded: those that
/// are loading, and those that it replicates and may take over. Ids are hashed to shards, so these
/// are about as large as the loaded ones. Thread-safe.
public final class CoordinatorBudget {
  final Budget budget;
  private double takeoverFactor = 1;
  private int loading;
  private int loaded;

  public CoordinatorBudget(Budget budget) {
    this.budget = budget;
  }

  public synchronized void onImage(ShardLeadership leadership, MetadataImage image) {
    int node = leadership.nodeId();
    int replicated = 0;
    int led = 0;

    int replicas = 1;
    if (image.topics().getTopic(leadership.topic()) instanceof TopicImage topic) {
      for (PartitionRegistration shard : topic.partitions().values()) {
        replicated += Replicas.contains(shard.replicas, node) ? 1 : 0;
        led += shard.leader == node ? 1 : 0;

        replicas = Math.max(replicas, shard.replicas.length);
      }
    }
    // A few shards, as after a restart, are too small a sample: one may hold the largest group.

    takeoverFactor = Math.min((double) replicated / Math.max(1, led), 2.0 * replicas);
    reserve();
  }

  synchronized void countShards(int moreLoading, int moreLoaded) {
    loading += moreLoading;
    loaded += moreLoaded;
    reserve();
  }

  private void reserve() {
    budget.reserveFor(takeoverFactor * (loaded == 0 ? 1 : (double) (loading + loaded) / loaded));
  }
}

package io.millrace.coordination.shard;

import io.millrace.coordination.replay.LoadAdmission;
import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.budget.Budgets;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A coordinator's budget, with space for its preferred shards and for those that it takes over if
/// any one broker fails. After further failures, a shard that would exhaust the heap stays
/// unloaded. Ids are hashed to shards, so these are assumed to be equally large. Thread-safe.
public final class CoordinatorBudget implements LoadAdmission {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorBudget.class);

  /// A few shards, as after a restart, are too small a sample: one may hold the largest group.
  private static final double MAX_RESERVE_FACTOR = 6;

  final Budget budget;
  private final Budgets budgets;
  private final BitSet preferred = new BitSet();
  private final BitSet reported = new BitSet();

  /// The most shards that one broker's failure moves here.
  private int takeover;

  private int loaded;

  public CoordinatorBudget(Budgets budgets, Budget budget) {
    this.budgets = budgets;
    this.budget = budget;
  }

  public synchronized void onImage(ShardLeadership leadership, MetadataImage image) {
    if (image.topics().getTopic(leadership.topic()) instanceof TopicImage topic) {
      onAssignment(leadership.nodeId(), topic.partitions());
    }
  }

  synchronized void onAssignment(int node, Map<Integer, PartitionRegistration> shards) {
    Map<Integer, Integer> byPreferredLeader = new HashMap<>();
    takeover = 0;
    shards.forEach((index, shard) -> {
      preferred.set(index, shard.replicas[0] == node);
      if (shard.replicas.length > 1 && shard.replicas[1] == node) {
        takeover = Math.max(takeover, byPreferredLeader.merge(shard.replicas[0], 1, Integer::sum));
      }
    });
    countLoaded(0);
  }

  synchronized void countLoaded(int change) {
    loaded += change;
    int own = preferred.cardinality();
    double planned = Math.max(own, (own + takeover) / Budgets.FAILOVER_FACTOR);
    budget.reserveFor(
        loaded == 0 || planned == 0
            ? 1
            : Math.clamp(planned / loaded, 1 / Budgets.FAILOVER_FACTOR, MAX_RESERVE_FACTOR));
  }

  /// Preferred shards always load, so a broker restarts with all that it has accepted.
  @Override
  public synchronized boolean admits(
      TopicPartition shard, int running, Collection<TopicPartition> queued) {
    long ahead = running + queued.stream().filter(it -> preferred.get(it.partition())).count();
    if (preferred.get(shard.partition())
        || budgets.fitsHeap(budget, ahead * budget.used() / Math.max(1, loaded))) {
      reported.clear(shard.partition());
      return true;
    }
    if (!reported.get(shard.partition()) && !budgets.fitsHeap(budget, 0)) {
      reported.set(shard.partition());
      LOG.warn(
          "The heap is too small to take over {}. Its {} are unavailable until its preferred leader returns, or this broker gets more heap.",
          shard,
          budget.name());
    }
    return false;
  }
}

package io.millrace.coordination.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.budget.Budgets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.metadata.PartitionRegistration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CoordinatorBudgetTest {
  private static final int SHARDS = 60;
  private static final int LIMIT = 12_000;

  private final Budgets budgets = new Budgets(3 * LIMIT);
  private final Budget groups = budgets.heap("groups");
  private final CoordinatorBudget budget = new CoordinatorBudget(budgets, groups);

  /// Broker 0 of a striped placement loads its preferred shards.
  private void start(int brokers) {
    Map<Integer, PartitionRegistration> shards = new HashMap<>();
    for (int i = 0; i < SHARDS; i++) {
      var replicas = List.of(i % brokers, (i + 1 + i / brokers % (brokers - 1)) % brokers);
      shards.put(i, new PartitionRegistration(new PartitionRecord().setReplicas(replicas)));
    }
    budget.onAssignment(0, shards);
    budget.countLoaded(SHARDS / brokers);
  }

  private static TopicPartition shard(int index) {
    return new TopicPartition("offsets", index);
  }

  @ParameterizedTest
  @CsvSource({"2, 7500", "3, 10000", "5, 12000", "6, 12000"})
  void onlySmallClustersNeedAReserve(int brokers, int limit) {
    start(brokers);
    assertThat(groups.limit()).isEqualTo(limit);
  }

  @Test
  void aFullBrokerTakesOverForOneBrokerAndThenOnlyWhatFits() {
    start(3);
    long shardBytes = groups.limit() / 20;
    groups.open("app").set(groups.limit());
    int taken = 0;
    for (; taken < 40 && budget.admits(shard(1), 0, List.of()); taken++) {
      groups.open("app").set(shardBytes);
      budget.countLoaded(1);
    }
    assertThat(taken).isBetween(10, 12);
    assertThat(groups.limit()).isEqualTo(30 * shardBytes);
    assertThat(budget.admits(shard(0), 0, List.of())).as("a preferred shard").isTrue();
  }

  @Test
  void queuedPreferredShardsKeepTheirSpace() {
    start(3);
    groups.open("app").set(15_000);
    assertThat(budget.admits(shard(1), 0, List.of(shard(2)))).isTrue();
    assertThat(budget.admits(shard(1), 0, List.of(shard(3)))).isFalse();
  }

  @Test
  void aLowConfiguredLimitPreventsNoTakeover() {
    budgets.limitHeap(100);
    start(3);
    groups.open("app").set(LIMIT);
    assertThat(budget.admits(shard(1), 0, List.of())).isTrue();
  }
}

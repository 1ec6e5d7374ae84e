package io.millrace.server.balancer;

import static io.millrace.server.balancer.TestCluster.orders;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.balance.Plan;
import io.millrace.admin.balance.Volume;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.junit.jupiter.api.Test;

class BalancePlanTest {

  @Test
  void eachNewBrokerReceivesTwoReplicasAtATime() {
    var cluster = TestCluster.of(6);
    for (int i = 0; i < 24; i++) {
      cluster.partition(i % 4 + 1, (i + 1) % 4 + 1);
    }
    BalancePlan plan = plan(cluster);
    assertThat(plan.pending()).hasSizeGreaterThanOrEqualTo(8);
    assertThat(plan.start().stream().flatMap(it -> it.to().stream()).filter(it -> it > 4))
        .containsExactlyInAnyOrder(5, 5, 6, 6);
  }

  @Test
  void leadersFollowTheOrderOfReplicas() {
    var cluster = TestCluster.of(2);
    cluster.partition(1, 2);
    PartitionRecord second = cluster.partition(2, 1);
    assertThat(plan(cluster)).isEqualTo(BalancePlan.NONE);
    second.setLeader(1);
    assertThat(plan(cluster).elections()).containsExactly(orders(1));
    assertThat(BalancePlan.of(cluster.state(), Map.of(), cluster.leaders(false)))
        .isEqualTo(BalancePlan.NONE);
  }

  @Test
  void noReplicaMovesWhileARestartedBrokerMayNotLead() {
    var cluster = TestCluster.of(2);
    cluster.partition(1);
    cluster.partition(1);
    assertThat(plan(cluster).start()).isNotEmpty();
    assertThat(BalancePlan.of(cluster.state(), Map.of(), cluster.leaders(true, 2)).start())
        .isEmpty();
  }

  @Test
  void aPartitionThatIsMovingOrOutOfSyncHoldsBackNoOther() {
    var cluster = TestCluster.of(5);
    cluster.moving(1, 2, 3, 4);
    cluster.partition(1, 2, 3).setIsr(List.of(1, 2));
    cluster.partition(2, 1, 3);
    assertThat(plan(cluster).start()).extracting(Plan.Change::partition).containsExactly(orders(2));
  }

  @Test
  void whileABrokerIsDownOnlyFullDisksAreRelieved() {
    var cluster = TestCluster.of(4);
    for (int i = 0; i < 4; i++) {
      cluster.partition(1);
    }
    cluster.partition(2, 4);
    cluster.fence(4);
    assertThat(plan(cluster).pending()).isEmpty();

    cluster.disks.put(1, new Volume(1_000, 100));
    assertThat(plan(cluster).start()).hasSize(2).allMatch(it -> it.goal() == Plan.Goal.FULL_DISK);
    cluster.settings.put("balancer.moves.bytes", "15");
    assertThat(plan(cluster).start()).hasSize(1);
    cluster.settings.put("balancer.disk.full.percent", "96");
    assertThat(plan(cluster).start()).isEmpty();
  }

  @Test
  void aSilentBrokerReceivesNothing() {
    var cluster = TestCluster.of(2);
    cluster.partition(1);
    cluster.partition(1);
    assertThat(plan(cluster).start()).hasSize(1);
    cluster.disks.remove(2);
    assertThat(plan(cluster).start()).isEmpty();
  }

  @Test
  void aNewTieredReplicaIsPreferredOnlyWhenItHasGrown() {
    var cluster = TestCluster.of(3);
    cluster.configure("remote.storage.enable", "true");
    for (int i = 0; i < 6; i++) {
      cluster.partition(1, 2);
    }
    assertThat(plan(cluster).pending())
        .anyMatch(it -> it.to().contains(3))
        .noneMatch(it -> it.to().getFirst() == 3);

    var grown = TestCluster.of(2);
    grown.configure("remote.storage.enable", "true");
    grown.partition(1, 2);
    grown.partition(1, 2);
    assertThat(plan(grown).start()).hasSize(1);
    grown.sizes.values().forEach(it -> it.put(2, 1L));
    assertThat(plan(grown).start()).isEmpty();
  }

  private static BalancePlan plan(TestCluster cluster) {
    return BalancePlan.of(cluster.state(), Map.of(), cluster.leaders(true));
  }
}

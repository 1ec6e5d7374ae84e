package io.millrace.server.balancer;

import static io.millrace.server.balancer.TestCluster.orders;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.balance.Plan;
import io.millrace.admin.balance.Volume;
import io.millrace.admin.report.RepairStatus.Obstacle;
import io.millrace.metadata.config.ReassignmentThrottles;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.junit.jupiter.api.Test;

class RepairPlanTest {

  @Test
  void aLostReplicaIsReplacedInItsRackAndGoesLast() {
    var cluster = new TestCluster("a", "b", "c", "a", "b", "c");
    cluster.partition(2, 1, 3);
    cluster.fence(2);
    assertThat(plan(cluster).start).extracting(Plan.Change::to).containsExactly(List.of(1, 3, 5));

    RepairPlan early = RepairPlan.of(cluster.state(), Set.of(), null);
    assertThat(early.start).isEmpty();
    assertThat(early.scheduled).isOne();
  }

  @Test
  void theSpreadOverRacksIsNeverReduced() {
    var cluster = new TestCluster("a", "b", "c", "a");
    cluster.partition(1, 2, 3);
    cluster.fence(2);
    assertBlocked(cluster, Obstacle.NO_BROKER);
  }

  @Test
  void nothingStartsWhileARackOrARegionOrAThirdIsDown() {
    for (String[] racks :
        List.of(
            new String[] {"a", "a", "b", "b", "c", "c", "d", "d"},
            new String[] {"x/1", "x/2", "y/1", "y/2", "z/1", "z/2", "w/1", "w/2"})) {
      var cluster = new TestCluster(racks);
      cluster.partition(3, 1, 5);
      cluster.partition(4, 2, 6);
      cluster.fence(1);
      assertThat(plan(cluster).start).hasSize(1);
      cluster.fence(2);
      assertBlocked(cluster, Obstacle.RACK_DOWN);
    }
    var cluster = TestCluster.of(6);
    cluster.partition(1, 2, 3);
    cluster.fence(2, 3);
    assertBlocked(cluster, Obstacle.BROKERS_DOWN);
  }

  @Test
  void brokersThatWereReplacedEarlierDoNotCountAsDown() {
    var cluster = TestCluster.of(6);
    cluster.partition(1, 2, 3);
    cluster.fence(3, 5, 6);
    assertThat(plan(cluster).start).extracting(Plan.Change::to).containsExactly(List.of(1, 2, 4));
  }

  @Test
  void runningCopiesCountAtTheirFinalSize() {
    var cluster = TestCluster.of(4);
    cluster.moving(1, 2, 3, 4);
    cluster.partition(2, 1, 3);
    cluster.fence(3);
    cluster.disks.put(4, new Volume(1_000, 170));
    assertThat(plan(cluster).start).hasSize(1);
    cluster.disks.put(4, new Volume(1_000, 169));
    assertBlocked(cluster, Obstacle.NO_SPACE);
  }

  @Test
  void aCopyMustFitOnOneDiskAndOnEachDiskOfAnEarlierRelease() {
    var cluster = TestCluster.of(4);
    cluster.partition(1, 2, 3);
    cluster.fence(3);
    cluster.directories.put(4, List.of(disk(22, 0), disk(22, 0)));
    assertBlocked(cluster, Obstacle.NO_SPACE);
    cluster.directories.put(4, List.of(disk(22, 0), disk(30, 0)));
    assertThat(plan(cluster).start).hasSize(1);
    cluster.directories.put(4, List.of(disk(22, -1), disk(30, -1)));
    assertBlocked(cluster, Obstacle.NO_SPACE);
  }

  private static DiskUsage.Directory disk(long freeBytes, long floorBytes) {
    return new DiskUsage.Directory(new Volume(100, freeBytes), floorBytes, false, Set.of());
  }

  @Test
  void eachLeaderSendsThreeTimesTheLimitAndTheSmallestIsrGoesFirst() {
    var cluster = TestCluster.of(14);
    cluster.settings.put("balancer.moves", "1");
    for (int i = 0; i < 12; i++) {
      cluster.partition(i % 3 + 1, 4, 10);
    }
    cluster.partition(1, 4, 10).setIsr(List.of(1));
    cluster.fence(10);
    RepairPlan plan = plan(cluster);
    assertThat(plan.start.getFirst().partition()).isEqualTo(orders(12));
    assertThat(plan.start)
        .extracting(it -> it.to().getFirst())
        .containsExactlyInAnyOrder(1, 1, 1, 2, 2, 2, 3, 3, 3);
    assertThat(List.of(plan.copying, plan.queued)).containsExactly(9, 4);
    assertThat(plan.remainingBytes).isEqualTo(130);
  }

  @Test
  void eachTargetReceivesTwoIncludingRunningRepairs() {
    var cluster = TestCluster.of(4);
    cluster.moving(1, 2, 3, 4);
    cluster.partition(2, 1, 3);
    cluster.partition(1, 2, 3);
    cluster.fence(3);
    RepairPlan plan = plan(cluster);
    assertThat(plan.start).hasSize(1);
    assertThat(List.of(plan.copying, plan.queued)).containsExactly(2, 1);
  }

  @Test
  void aPartitionWithoutALeaderIsNotChanged() {
    var cluster = TestCluster.of(4);
    cluster.partition(1);
    cluster.fence(1);
    assertBlocked(cluster, Obstacle.NO_LEADER);
  }

  @Test
  void aRecoveringLeaderKeepsTheReplicaThatItMayWaitFor() {
    var cluster = TestCluster.of(4);
    cluster
        .partition(1, 2, 3)
        .setIsr(List.of(1))
        .setLeaderRecoveryState(LeaderRecoveryState.RECOVERING.value());
    cluster.fence(3);
    assertBlocked(cluster, Obstacle.NO_LEADER);
  }

  @Test
  void noRepairStartsWhileTheLeaderIsUnconfirmed() {
    var cluster = TestCluster.of(4);
    cluster.partition(1, 3);
    cluster.fence(3);
    cluster.unconfirmed.add(orders(0));
    assertBlocked(cluster, Obstacle.NO_LEADER);
  }

  @Test
  void aRepairHoldsNoSlotWhileItsLeaderIsUnconfirmed() {
    var cluster = TestCluster.of(7);
    cluster.settings.put("balancer.moves", "1");
    for (int target = 4; target <= 6; target++) {
      cluster.moving(7, 2, 3, target);
    }
    cluster.partition(1, 2, 7, 3);
    cluster.fence(3);
    assertThat(plan(cluster).start).isEmpty();
    cluster.unconfirmed.add(orders(1));
    assertThat(plan(cluster).start)
        .extracting(Plan.Change::to)
        .containsExactly(List.of(1, 2, 7, 5));
  }

  @Test
  void onlyTheBalancersOwnMoveIsCancelledWhenItsTargetIsLost() {
    var cluster = TestCluster.of(7);
    cluster.moving(1, 2, 3, 4);
    cluster.fence(3, 4);
    assertBlocked(cluster, Obstacle.REASSIGNMENT);
    cluster.configure(ReassignmentThrottles.KEY, "0:4:1000");
    assertBlocked(cluster, Obstacle.REASSIGNMENT);
    cluster.configure(ReassignmentThrottles.KEY, "0:4");
    assertThat(plan(cluster).cancel).containsExactly(orders(0));
    assertThat(RepairPlan.of(cluster.state(), Set.of(new Failure(3, null)), null).cancel).isEmpty();
  }

  @Test
  void anOfflineDirectoryIsAFailure() {
    var cluster = TestCluster.of(4);
    cluster.partition(1, 2, 3).setIsr(List.of(1, 2));
    assertThat(plan(cluster).start).isEmpty();
    cluster.brokers.get(3).setLogDirs(List.of(new Uuid(9, 9)));
    assertThat(plan(cluster).start).extracting(Plan.Change::to).containsExactly(List.of(1, 2, 4));
  }

  @Test
  void unregisteredBrokersAreReplacedTogether() {
    var cluster = new TestCluster("a", "b", "c", "a", "b", "c");
    cluster.partition(1, 2, 3);
    cluster.fence(2, 3);
    cluster.brokers.keySet().removeAll(List.of(2, 3));
    assertThat(plan(cluster).start).extracting(Plan.Change::to).containsExactly(List.of(1, 5, 6));
  }

  private static void assertBlocked(TestCluster cluster, Obstacle obstacle) {
    RepairPlan plan = plan(cluster);
    assertThat(plan.start).isEmpty();
    assertThat(plan.cancel).isEmpty();
    assertThat(plan.blocked).containsOnlyKeys(obstacle);
  }

  /// When all countdowns have ended.
  private static RepairPlan plan(TestCluster cluster) {
    Set<Failure> failures = Failure.findAll(cluster.image());
    return RepairPlan.of(
        cluster.state(), failures, Failure.outage(cluster.image().cluster(), failures));
  }
}

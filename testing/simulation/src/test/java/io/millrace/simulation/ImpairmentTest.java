package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.DiskFaults;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// With default timers, leadership leaves an impaired broker and returns, without further changes.
@ExtendWith(InRunLoader.class)
class ImpairmentTest {
  private static final long MS = SECOND / 1_000;

  private SteadyCluster stage;
  private SimulatedCluster cluster;
  private SimulatedNode target;

  private void start(int seed) {
    stage = new SteadyCluster(seed, 3, Map.of()).start();
    cluster = stage.cluster;
    stage.serve(3, 5_000);
    run(2);
    target = cluster.nodes().get(seed % 3);
  }

  @Test
  void aSlowDiskLosesLeadership() {
    start(1);
    slowDown(target);
    expectHandoverAfter(10);
    faults(target).calm();
    assertThat(leaderChangesUntilReturn()).isEqualTo(2);
  }

  @Test
  void aStarvedProcessLosesLeadership() {
    start(2);
    target.machine().starve(SECOND / 50, 2 * SECOND / 5);
    expectHandoverAfter(15);
    target.machine().starve(0, 0);
    assertThat(leaderChangesUntilReturn()).isEqualTo(2);
  }

  @Test
  void aBrokerFollowsTheMetadataWhileItsOnlyDiskHangs() {
    start(3);
    hang(12);
    expectHandoverAfter(10);
    assertThat(target.assembly().hosted().partitions()).noneMatch(it -> it.isLeader());
    assertThat(leaderChangesUntilReturn()).isEqualTo(2);
  }

  @Test
  void fourHangsCauseAtMostTwoHandovers() {
    start(2);
    target = cluster.nodes().getFirst();
    for (int i = 0; i < 4; i++) {
      hang(3);
      run(12);
    }
    assertThat(quorumEpoch()).as("the controller stays").isOne();
    assertThat(leaderChangesUntilReturn()).isBetween(2, 4);
  }

  /// The next controller fences the broker, whose report of the impairment arrives late.
  @Test
  void aFormerControllerLeadsAgainWhenItsDiskRecovers() {
    start(7);
    hang(3);
    dropConnects(true);
    stage.await("leadership moves", () -> cluster.leads(target) == 0);
    assertThat(quorumEpoch()).as("the controller changes").isEqualTo(2);
    assertThat(cluster.fenced()).containsExactly(target.id());
    dropConnects(false);
    run(15);
    assertThat(cluster.leads(target)).isPositive();
    assertThat(leaderChangesUntilReturn()).isEqualTo(2);
  }

  /// The disks recover together, and their brokers notice it at different times.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void nothingMovesIfAllDisksAreSlow(int seed) {
    start(seed);
    cluster.nodes().forEach(ImpairmentTest::slowDown);
    run(20);
    cluster.nodes().forEach(node -> faults(node).calm());
    run(10);
    assertThat(leaderChangesUntilReturn()).isZero();
  }

  /// The other brokers' disks are fast, and the active controller's disk is among the targets.
  @ParameterizedTest
  @CsvSource({"1, 2", "2, 10", "3, 30"})
  void ordinarySyncsAndTheirStallsMoveNothing(int seed, int syncMs) {
    start(seed);
    faults(target).syncNanos(syncMs * MS);
    for (int i = 0; i < 3; i++) {
      run(4);
      // Only syncs take until the end.
      faults(target).syncNanos(30 * MS).slow(200, stage.world.nanos() + 2 * SECOND);
      run(2);
      faults(target).syncNanos(syncMs * MS);
    }
    run(4);

    assertThat(stage.longestGapMs()).isBetween(1_500L, 2_500L);
    assertThat(cluster.fewestInSync()).isEqualTo(3);
    assertThat(leaderChangesUntilReturn()).isZero();
  }

  @Test
  void aDiskWithVerySlowSyncsLeavesTheIsrAndTheClientsWaitLess() {
    start(1);
    faults(target).syncNanos(600 * MS);
    expectHandoverAfter(15);

    stage.clients.forEach(SteadyClient::forgetGaps);
    run(5);
    assertThat(stage.longestGapMs()).isLessThan(100);
  }

  @Test
  void verySlowSyncsMoveNothingIfTheIsrNeedsTheReplica() {
    start(1);
    faults(cluster.nodes().getLast()).hang(Path.of("/"), Long.MAX_VALUE / 2);
    stage.await("the ISR shrinks", () -> cluster.fewestInSync() == 2);
    run(2);
    var leads = cluster.leads(target);

    faults(target).syncNanos(600 * MS);
    run(20);
    assertThat(cluster.leads(target)).isPositive().isEqualTo(leads);
  }

  @Test
  void nothingMovesIfAllSyncsAreVerySlow() {
    start(1);
    cluster.nodes().forEach(node -> faults(node).syncNanos(600 * MS));
    run(20);
    cluster.nodes().forEach(node -> faults(node).syncNanos(MS));
    run(10);
    assertThat(leaderChangesUntilReturn()).isZero();
  }

  private void dropConnects(boolean dropped) {
    cluster
        .nodes()
        .forEach(it -> stage.world.network().link(target.name(), it.name()).dropConnects(dropped));
  }

  private int quorumEpoch() {
    return cluster.image().highestOffsetAndEpoch().epoch();
  }

  private int leaderChangesUntilReturn() {
    stage.await("leadership returns", () -> cluster.isWhole() && cluster.leads(target) > 0);
    return cluster.image().topics().getTopic(SteadyCluster.TOPIC).partitions().values().stream()
        .mapToInt(it -> it.leaderEpoch)
        .sum();
  }

  private void expectHandoverAfter(int seconds) {
    run(seconds);
    assertThat(cluster.leads(target)).isZero();
    assertThat(cluster.fewestInSync()).isEqualTo(2);
    assertThat(cluster.fenced()).isEmpty();
  }

  private void run(int seconds) {
    stage.world.runFor(seconds * SECOND);
  }

  private void hang(int seconds) {
    faults(target).hang(Path.of("/"), stage.world.nanos() + seconds * SECOND);
  }

  /// Each call takes about 20 to 50 ms.
  private static void slowDown(SimulatedNode node) {
    faults(node).syncNanos(2_000).slow(10_000);
  }

  private static DiskFaults faults(SimulatedNode node) {
    return node.machine().disk().faults();
  }
}

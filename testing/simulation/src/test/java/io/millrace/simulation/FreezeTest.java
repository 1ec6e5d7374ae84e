package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualWorld;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a cluster does while processes are frozen, as SIGSTOP or a machine without time for them
/// freeze them: they are silent, and their connections stay.
///
/// Each of three nodes in turn, one of which is the active controller; then all three at once. Then
/// the disk of each in turn is so busy that a sync takes seconds, which freezes nobody. Only a node
/// that others have found silent may be fenced. Producers with acks=all go on as soon as their
/// partitions are led again, whatever its followers still wait for from the frozen leader.
@ExtendWith(InRunLoader.class)
class FreezeTest {

  private static final long FREEZE_NANOS = 6 * SECOND;
  private static final List<Long> ALL_FROZEN_NANOS =
      List.of(5 * SECOND / 2, 7 * SECOND / 2, FREEZE_NANOS);

  /// What a sync takes on average: half of it to twice as much.
  private static final long BUSY_SYNC_NANOS = 2 * SECOND;

  private static final long CALM_SYNC_NANOS = 300_000;
  private static final long STEP_NANOS = SECOND / 100;
  private static final int PARTITIONS = 6;
  private static final int CLIENT_PATIENCE_MS = 200;

  /// What a producer needs to find the new leader.
  private static final long FINDING_NANOS = SECOND;

  private SteadyCluster stage;
  private VirtualWorld world;
  private SimulatedCluster cluster;
  private List<SteadyClient> clients;

  private long longestNanos;

  @ParameterizedTest
  @CsvSource({"1, false", "2, true"})
  void onlySilentNodesAreReplacedAndSoon(long seed, boolean caching) {
    stage = new SteadyCluster(seed, 3, Map.of("write.caching", Boolean.toString(caching)));
    world = stage.world;
    cluster = stage.cluster;
    clients = stage.clients;
    stage.start();
    stage.serve(PARTITIONS, CLIENT_PATIENCE_MS);
    world.runFor(5 * SECOND);
    cluster.nodes().forEach(this::freeze);
    assertThat(longestNanos / 1_000_000).as("ms without leaders").isBetween(500L, 2_500L);
    ALL_FROZEN_NANOS.forEach(this::freezeAll);
    cluster.nodes().forEach(node -> keepBusy(node, caching));
  }

  /// The active controller's commits wait for its disk, and with them the answers to heartbeats.
  /// Without write caching, the writes wait too, so the node hands over ([ImpairmentTest]).
  private void keepBusy(SimulatedNode node, boolean caching) {
    int before = cluster.reigns();
    node.machine().disk().faults().syncNanos(BUSY_SYNC_NANOS);
    long end = world.nanos() + 4 * FREEZE_NANOS;
    while (world.nanos() < end) {
      world.runFor(STEP_NANOS);
      onlyFenced(Set.of());
    }
    node.machine().disk().faults().syncNanos(CALM_SYNC_NANOS);
    settle(Set.of());
    if (caching) {
      assertThat(cluster.reigns()).as("elections").isEqualTo(before);
    }
  }

  private void freeze(SimulatedNode frozen) {
    long begin = world.nanos();

    clients.forEach(SteadyClient::forgetGaps);
    frozen.machine().pause(FREEZE_NANOS);
    long moved = -1;
    while (world.nanos() - begin < FREEZE_NANOS) {
      world.runFor(STEP_NANOS);
      onlyFenced(Set.of(frozen.id()));

      if (moved < 0 && cluster.leads(frozen) == 0) {
        moved = world.nanos() - begin;
      }
    }
    assertThat(moved).as("leadership has moved").isPositive();
    longestNanos = Math.max(longestNanos, moved);
    for (SteadyClient client : clients) {
      assertThat(client.longestGap())
          .as("%s", client.story())
          .isLessThanOrEqualTo(moved + FINDING_NANOS);
    }
    settle(Set.of(frozen.id()));
  }

  private void freezeAll(long nanos) {
    int before = cluster.reigns();
    cluster.nodes().forEach(node -> node.machine().pause(nanos));
    world.runFor(nanos);
    settle(Set.of());
    assertThat(cluster.reigns()).as("elections").isEqualTo(before);
  }

  /// Until the cluster is whole again, and a while longer.
  private void settle(Set<Integer> mayBeFenced) {
    stage.await(
        "all are whole",
        () -> {
          onlyFenced(mayBeFenced);
          return cluster.isWhole();
        });
    long end = world.nanos() + 5 * SECOND;
    while (world.nanos() < end) {
      world.runFor(STEP_NANOS);
      onlyFenced(mayBeFenced);
    }
  }

  private void onlyFenced(Set<Integer> allowed) {
    assertThat(cluster.fenced()).isSubsetOf(allowed);
  }
}

package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.client.hostile.HostileClient;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.NoHandlerFails;
import io.millrace.simulation.cluster.SimulatedCluster;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A client of ill will ([HostileClient]) on a cluster to which nothing else happens: no producer
/// waits longer for it, nobody is fenced, and no controller replaced.
@ExtendWith(InRunLoader.class)
class HostileTest {

  private static final int PARTITIONS = 6;
  private static final int CLIENT_PATIENCE_MS = 1_000;
  private static final long CALM_NANOS = 3 * SECOND;
  private static final long HOSTILE_NANOS = 20 * SECOND;
  private static final long STEP_NANOS = SECOND / 10;

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void producersDoNotWaitForIt(long seed) {
    SteadyCluster stage = new SteadyCluster(seed, 3, Map.of());
    SimulatedCluster cluster = stage.cluster;
    stage.start();
    stage.serve(PARTITIONS, CLIENT_PATIENCE_MS);
    var machine = stage.world.node(SimulatedCluster.CLIENTS);
    TopicSetUp bait =
        new TopicSetUp(machine, cluster.bootstrap(), HostileClient.TOPIC, PARTITIONS, 3);
    bait.start();
    stage.await("the topic of the hostile client", bait::isDone);
    stage.world.runFor(CALM_NANOS);
    stage.clients.forEach(SteadyClient::forgetGaps);
    int reigns = cluster.reigns();
    new HostileClient(machine, cluster.bootstrap()).start();
    long end = stage.world.nanos() + HOSTILE_NANOS;
    while (stage.world.nanos() < end) {
      stage.world.runFor(STEP_NANOS);
      assertThat(cluster.fenced()).isEmpty();
      NoHandlerFails.check(cluster.nodes());
    }
    assertThat(cluster.reigns()).as("elections").isEqualTo(reigns);
    assertThat(stage.longestGapMs()).isBetween(10L, 60L);
  }
}

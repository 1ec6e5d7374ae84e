package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.client.hostile.GreedyClient;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A client that takes all it can get, and has a quota ([GreedyClient]), beside others that have
/// none: it gets its rate, and they notice nothing.
@ExtendWith(InRunLoader.class)
class QuotaTest {

  private static final int PARTITIONS = 3;
  private static final int CLIENT_PATIENCE_MS = 1_000;
  private static final long CALM_NANOS = 3 * SECOND;
  private static final long GREEDY_SECONDS = 60;
  private static final String TOPIC = "greed";

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void aGreedyClientGetsItsRateAndOthersNoticeNothing(long seed) {
    SteadyCluster stage = new SteadyCluster(seed, 3, Map.of());
    SimulatedCluster cluster = stage.cluster;
    stage.start();
    stage.serve(PARTITIONS, CLIENT_PATIENCE_MS);
    var machine = stage.world.node(SimulatedCluster.CLIENTS);
    TopicSetUp topic = new TopicSetUp(machine, cluster.bootstrap(), TOPIC, 1, 3);
    topic.start();
    stage.await("the topic of the greedy client", topic::isDone);
    stage.world.runFor(CALM_NANOS);
    stage.clients.forEach(SteadyClient::forgetGaps);
    GreedyClient greedy = new GreedyClient(machine, cluster.bootstrap(), TOPIC);
    greedy.start();
    stage.world.runFor(GREEDY_SECONDS * SECOND);
    double quota = (double) GreedyClient.RATE * GREEDY_SECONDS;
    assertThat(stage.longestGapMs()).isBetween(10L, 60L);
    assertThat(greedy.produced() / quota).isBetween(0.8, 1.3);
    assertThat(greedy.fetched() / quota).isBetween(0.8, 1.3);
  }
}

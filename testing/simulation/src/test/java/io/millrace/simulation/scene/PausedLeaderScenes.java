package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static io.millrace.simulation.SteadyCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.partition.Partition;
import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// The cost of the short session: a leader pauses for 4 s and is replaced, where Kafka would keep
/// it and store each record once. A producer without idempotence writes 100 records a second.
public final class PausedLeaderScenes {

  private final SteadyCluster stage = new SteadyCluster(2, 3, Map.of()).start();
  private final SteadyClient producer;

  private PausedLeaderScenes(Consumer<SteadyClient> settings) {
    producer = new SteadyClient(stage.makeTopic(1), stage.cluster.bootstrap(), TOPIC, 0, 30_000);
    producer.timeoutMs(30_000);
    settings.accept(producer);
    producer.start();
    stage.world.runFor(5 * SECOND);
  }

  public static void acksZeroLosesTheRecordsOfThePause() {
    var scene = new PausedLeaderScenes(SteadyClient::acksZero);
    assertThat(-scene.surplusAfterPause()).isBetween(390L, 410L);
  }

  /// On waking, the leader reads the followers' acknowledgements before the new metadata.
  public static void aBatchThatAllReplicasHaveIsNotRepeated() {
    var scene = new PausedLeaderScenes(_ -> {});
    Partition leader = scene.replica(scene.leader());
    long end = leader.logEndOffset() + 1;
    List<SimulatedNode> nodes = scene.stage.cluster.nodes();
    scene.stage.world.runUntil(
        () -> nodes.stream().allMatch(it -> scene.replica(it).logEndOffset() == end), SECOND);
    assertThat(leader.highWatermark()).isLessThan(end);
    assertThat(scene.surplusAfterPause()).isZero();
  }

  /// The producer has five requests in flight.
  public static void batchesThatOnlyTheSuccessorHasAreRepeated() {
    var scene = new PausedLeaderScenes(_ -> {});
    int last = scene.stage.cluster.image().topics().getTopic(TOPIC).partitions().get(0).replicas[2];
    scene.stage.cluster.nodes().get(last - 1).machine().pause(SECOND / 5);
    scene.stage.world.runFor(SECOND / 10);
    assertThat(scene.surplusAfterPause()).isBetween(1L, 5L);
  }

  /// The stored records minus the produced ones.
  private long surplusAfterPause() {
    SimulatedNode paused = leader();
    paused.machine().pause(4 * SECOND);
    stage.world.runFor(7 * SECOND);
    int produced = producer.stop();
    stage.world.runFor(SECOND);
    assertThat(leader()).isNotSameAs(paused);
    return replica(leader()).logEndOffset() - produced;
  }

  private SimulatedNode leader() {
    return stage.cluster.nodes().stream()
        .filter(it -> replica(it).isLeader())
        .findFirst()
        .orElseThrow();
  }

  private Partition replica(SimulatedNode node) {
    return Objects.requireNonNull(
        Objects.requireNonNull(node.assembly()).hosted().partition(producer.partition()));
  }
}

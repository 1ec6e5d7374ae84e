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

/// A leader pauses for less than Kafka's session. It is replaced only if its producer, which writes
/// 100 records a second, is idempotent. In either case each record is stored once.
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

  public static void aLeaderWithAcksZeroWritesIsKeptAsInKafka() {
    var scene = new PausedLeaderScenes(SteadyClient::acksZero);
    SimulatedNode leader = scene.leader();
    int controllerEpoch = scene.controllerEpoch();
    leader.machine().pause(8 * SECOND);
    scene.stage.world.runFor(20 * SECOND);
    assertThat(scene.controllerEpoch())
        .as("it was the active controller too")
        .isGreaterThan(controllerEpoch);

    assertThat(scene.surplusAfterPause(8)).isZero();
    assertThat(scene.leader()).isSameAs(leader);
  }

  public static void aLeaderWithAcksOneWritesIsKeptAsInKafka() {
    new PausedLeaderScenes(SteadyClient::acksOne).assertLeaderIsKept();
  }

  public static void aLeaderWithPlainAcksAllWritesIsKeptAsInKafka() {
    new PausedLeaderScenes(_ -> {}).assertLeaderIsKept();
  }

  public static void theShortSessionReturnsFiveMinutesAfterTheLastPlainWrite() {
    var scene = new PausedLeaderScenes(SteadyClient::acksZero);
    scene.producer.stop();
    scene.stage.world.runFor(310 * SECOND);
    assertThat(scene.surplusAfterReplacement()).isZero();
  }

  /// On waking, the leader reads the followers' acknowledgements before the new metadata.
  public static void aBatchThatAllReplicasHaveIsNotRepeatedAfterALongPause() {
    var scene = new PausedLeaderScenes(_ -> {});
    SimulatedNode paused = scene.leader();
    Partition leader = scene.replica(paused);
    long end = leader.logEndOffset() + 1;
    List<SimulatedNode> nodes = scene.stage.cluster.nodes();
    scene.stage.world.runUntil(
        () -> nodes.stream().allMatch(it -> scene.replica(it).logEndOffset() == end), SECOND);
    assertThat(leader.highWatermark()).isLessThan(end);
    assertThat(scene.surplusAfterPause(12)).isZero();
    assertThat(scene.leader()).isNotSameAs(paused);
  }

  /// The successor has batches that the third replica had not acknowledged.
  public static void aLeaderWithOnlyIdempotentWritesIsReplaced() {
    var scene = new PausedLeaderScenes(SteadyClient::idempotent);
    int last = scene.stage.cluster.image().topics().getTopic(TOPIC).partitions().get(0).replicas[2];
    scene.stage.cluster.nodes().get(last - 1).machine().pause(SECOND / 5);
    scene.stage.world.runFor(SECOND / 10);
    assertThat(scene.surplusAfterReplacement()).isZero();
  }

  private void assertLeaderIsKept() {
    SimulatedNode paused = leader();
    assertThat(surplusAfterPause(8)).isZero();
    assertThat(leader()).isSameAs(paused);
  }

  private long surplusAfterReplacement() {
    SimulatedNode paused = leader();
    long surplus = surplusAfterPause(4);
    assertThat(leader()).isNotSameAs(paused);
    return surplus;
  }

  /// The stored records minus the produced ones.
  private long surplusAfterPause(int seconds) {
    leader().machine().pause(seconds * SECOND);
    stage.world.runFor((seconds + 3) * SECOND);
    int produced = producer.stop();
    stage.world.runFor(SECOND);
    return replica(leader()).logEndOffset() - produced;
  }

  private int controllerEpoch() {
    return Objects.requireNonNull(stage.cluster.image()).highestOffsetAndEpoch().epoch();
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

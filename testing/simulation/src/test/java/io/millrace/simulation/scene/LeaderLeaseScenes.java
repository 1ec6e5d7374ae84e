package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static io.millrace.simulation.SteadyCluster.TOPIC;
import static io.millrace.simulation.scene.Stage.check;

import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.metadata.PartitionRegistration;

/// A producer writes 100 records a second with `acks=1`, to a cluster with default timers and
/// without racks. Its leader therefore has Kafka's session of 9 s, unless a scene makes the
/// producer idempotent.
public final class LeaderLeaseScenes {

  private final SteadyCluster stage;
  private final SteadyClient producer;
  private final SimulatedNode leader;
  private final List<SimulatedNode> others;

  private LeaderLeaseScenes(Map<String, String> settings) {
    this(3, settings, SteadyClient::acksOne);
  }

  private LeaderLeaseScenes(int nodes, Map<String, String> settings, Consumer<SteadyClient> mode) {
    stage = new SteadyCluster(2, nodes, settings).start();
    producer = new SteadyClient(stage.makeTopic(1), stage.cluster.bootstrap(), TOPIC, 0, 30_000);
    mode.accept(producer);
    producer.timeoutMs(30_000);
    producer.start();
    run(5);
    producer.forgetGaps();
    leader = stage.cluster.nodes().get(partition().leader - 1);
    others = stage.cluster.nodes().stream().filter(it -> it != leader).toList();
  }

  public static void aPausedLeaderLosesOnlyRecordsInFlight() {
    var scene = new LeaderLeaseScenes(Map.of());
    scene.leader.machine().pause(11 * SECOND);
    scene.run(13);
    scene.expect(true, 1, 11_500);
  }

  /// Until its lease ends, it cannot tell the cut from slow followers. It can never tell it from a
  /// pause of the others, so a producer without idempotence waits for the end of the cut.
  public static void anIsolatedLeaderStopsAcknowledging() {
    var scene = new LeaderLeaseScenes(Map.of());
    scene.others.forEach(it -> scene.stage.world.network().cut(scene.leader.name(), it.name()));
    scene.run(15);
    scene.stage.world.network().heal();
    scene.run(9);
    scene.expect(true, 100, 17_000);
  }

  public static void aLeaderThatLearnsOfItsSuccessorFromAPeerSendsItsProducerThere() {
    var scene = new LeaderLeaseScenes(5, Map.of(), SteadyClient::acksOne);
    List<SimulatedNode> voters = scene.stage.cluster.nodes().subList(0, 3);
    scene.others.stream()
        .filter(voters::contains)
        .forEach(it -> scene.stage.world.network().cut(scene.leader.name(), it.name()));
    scene.run(16);
    scene.expect(true, 100, 12_000);
  }

  public static void aFirewallThatRejectsConnectionsIsNotTakenForACrash() {
    var scene = new LeaderLeaseScenes(Map.of());
    scene.others.forEach(
        it -> scene.stage.world.network().link(scene.leader.name(), it.name()).reject());
    scene.run(10);
    scene.stage.world.network().heal();
    scene.run(9);
    scene.expect(true, 120, 12_000);
  }

  public static void theLastBrokerAcceptsWritesWhenTheOthersCrash() {
    var scene = new LeaderLeaseScenes(Map.of());
    scene.others.forEach(SimulatedNode::kill);
    scene.run(5);
    scene.expect(false, 0, 600);
  }

  public static void aQuorumThatCommitsNothingDelaysNoWrite() {
    var scene = new LeaderLeaseScenes(Map.of("write.caching", "true"));
    scene.stage.cluster.nodes().forEach(it -> it.machine().disk().faults().syncNanos(20 * SECOND));
    scene.run(4);
    scene.expect(false, 0, 50);
  }

  /// The price of the lease. The hung node may have taken over, until another controller has been
  /// elected and has confirmed the session for one period.
  public static void aHungControllerDelaysWritesToOtherBrokersUntilItIsReplaced() {
    var stage = new SteadyCluster(2, 3, Map.of()).start();
    VirtualNode clients = stage.makeTopic(3);
    for (SimulatedNode hung : stage.cluster.nodes()) {
      List<SteadyClient> producers =
          IntStream.range(0, 3)
              .filter(it -> partition(stage, it).leader != hung.id())
              .mapToObj(
                  it -> new SteadyClient(clients, stage.cluster.bootstrap(), TOPIC, it, 30_000))
              .toList();
      producers.forEach(SteadyClient::acksOne);
      producers.forEach(SteadyClient::start);
      stage.world.runFor(3 * SECOND);
      producers.forEach(SteadyClient::forgetGaps);
      hung.machine().pause(6 * SECOND);
      stage.world.runFor(6 * SECOND);
      for (SteadyClient producer : producers) {
        check(producer.longestGap() < 5 * SECOND / 2, "writes stop: " + producer.story());
        producer.stop();
      }
      stage.await("the return", stage.cluster::isWhole);
    }
  }

  public static void aSilentFollowerDelaysWritesOnceWhileTheQuorumIsDown() {
    var scene = new LeaderLeaseScenes(5, Map.of(), SteadyClient::acksOne);
    int survivor = scene.partition().replicas[1];
    scene.others.stream().filter(it -> it.id() != survivor).forEach(SimulatedNode::powerOff);
    scene.run(12);
    scene.expect(false, 0, 10_500);
    scene.producer.forgetGaps();
    scene.run(12);
    scene.expect(false, 0, 50);
  }

  public static void aBrokerWithOnlyUnreplicatedPartitionsHasKafkasSession() {
    var stage = new SteadyCluster(2, 3, Map.of()).start();
    new TopicSetUp(
            stage.world.node(SimulatedCluster.CLIENTS), stage.cluster.bootstrap(), TOPIC, 3, 1)
        .start();
    for (SimulatedNode node : stage.cluster.nodes()) {
      stage.world.runFor(15 * SECOND);
      long startNanos = stage.world.nanos();
      node.machine().pause(14 * SECOND);
      stage.await(
          "the fencing",
          () -> Objects.requireNonNull(stage.cluster.image()).cluster().broker(node.id()).fenced());
      long sessionMs = (stage.world.nanos() - startNanos) / 1_000_000;
      check(sessionMs > 8_000, "node " + node.id() + " is fenced after " + sessionMs + " ms");
    }
  }

  public static void aShortPauseCausesNoUncleanElection() {
    var scene =
        new LeaderLeaseScenes(
            3,
            Map.of("unclean.leader.election.enable", "true", "min.insync.replicas", "1"),
            LeaderLeaseScenes::withShortSession);
    scene.pauseTheOnlyInSyncReplica();
  }

  public static void aShortPauseElectsNoEligibleReplica() {
    new LeaderLeaseScenes(3, Map.of(), LeaderLeaseScenes::withShortSession)
        .pauseTheOnlyInSyncReplica();
  }

  /// With `acks=all`, it could not write to a single replica.
  private static void withShortSession(SteadyClient producer) {
    producer.acksOne();
    producer.idempotent();
  }

  private void pauseTheOnlyInSyncReplica() {
    // Their controllers keep running.
    others.forEach(it ->
        Objects.requireNonNull(it.assembly())
            .hosted()
            .partitions()
            .forEach(replica -> replica.transitions().stopServing()));
    stage.await("the ISR shrinks", () -> partition().isr.length == 1);
    leader.machine().pause(6 * SECOND);
    run(8);
    expect(false, 0, 6_500);
  }

  private void expect(boolean replaced, int maxLost, long maxGapMs) {
    long gapMs = producer.longestGap() / 1_000_000;
    check(replaced == (partition().leader != leader.id()), "the leader is " + partition().leader);
    check(producer.lostRecords() <= maxLost, producer.lostRecords() + " records are lost");
    check(gapMs <= maxGapMs, "no write for " + gapMs + " ms: " + producer.story());
  }

  private void run(int seconds) {
    stage.world.runFor(seconds * SECOND);
  }

  private PartitionRegistration partition() {
    return partition(stage, 0);
  }

  private static PartitionRegistration partition(SteadyCluster stage, int index) {
    return Objects.requireNonNull(stage.cluster.image())
        .topics()
        .getTopic(TOPIC)
        .partitions()
        .get(index);
  }
}

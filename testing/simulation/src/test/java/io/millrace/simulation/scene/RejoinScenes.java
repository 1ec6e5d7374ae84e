package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;

import io.millrace.metadata.evidence.ProcessWatch;
import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/// The last node restarts. Its timers are the defaults, but most scenes have no
/// `leader.return.delay.ms`.
public final class RejoinScenes {
  private static final int PARTITIONS = 24;
  private static final int PREFERRED = PARTITIONS / 3;

  /// Of node 3.
  private static final String REGION = "region-2";

  private final SteadyCluster stage;
  private final SimulatedCluster cluster;
  private final SimulatedNode node;

  /// Three replicas, of which two must be in sync.
  private RejoinScenes(Map<String, String> settings, boolean written) {
    this("nodes=3", settings, written);
  }

  private RejoinScenes(String layout, Map<String, String> settings, boolean written) {
    this(new SteadyCluster(2, layout, settings), written);
  }

  private RejoinScenes(SteadyCluster unstarted, boolean written) {
    stage = unstarted.start();
    cluster = stage.cluster;
    VirtualNode clients = stage.makeTopic(PARTITIONS);
    if (written) {
      new SteadyClient(clients, cluster.bootstrap(), SteadyCluster.TOPIC, 0, 3_000).start();
    }
    node = cluster.nodes().getLast();
    stage.world.runFor(SECOND);
    node.stop();
    stage.await("the stop", () -> !node.isUp());
  }

  private static RejoinScenes idle() {
    return new RejoinScenes(Map.of(), false);
  }

  /// The simulator shortens no timer for this workload.
  private static RejoinScenes withDefaultDelay(String layout, Map<String, String> settings) {
    return new RejoinScenes("nodes=3 workloads=background" + layout, settings, false);
  }

  public static void anIdleBrokerReturnsWithinASecond() {
    var scene = idle();
    scene.start();

    scene.run(1);

    Stage.check(scene.inSync() == PARTITIONS, "it has not joined");
    Stage.check(scene.leads() == PREFERRED, "it does not lead");
  }

  /// A client that is kept waiting neither refreshes its metadata nor tries another broker.
  public static void aBrokerRefusesConnectionsUntilItCanJoin() {
    var scene = idle();
    var network = scene.stage.world.network();
    scene.cluster.nodes().subList(0, 2).forEach(it -> network.cut(scene.node.name(), it.name()));
    scene.node.start();
    scene.run(5);

    Stage.check(scene.refusesClients(), "it accepts connections without a quorum");
    network.heal();
    scene.stage.await("the start", scene.node::isReady);
    Stage.check(!scene.refusesClients(), "it refuses connections");
  }

  public static void aBusyBrokerReturnsInSteps() {
    var scene = new RejoinScenes(Map.of(), true);
    scene.start();
    long start = scene.stage.world.nanos();

    int joinSteps = scene.countSteps(scene::inSync, PARTITIONS);
    Stage.check(scene.leads() == 0, "it leads before it has joined");
    int leadSteps = scene.countSteps(scene::leads, PREFERRED);

    Stage.check(joinSteps >= 4, "it joins in " + joinSteps + " steps");
    Stage.check(leadSteps >= 3, "it leads after " + leadSteps + " steps");
    Stage.check(scene.stage.world.nanos() - start < 4 * SECOND, "it returns late");
  }

  public static void anOverloadedBrokerReturnsSlowlyButInBoundedTime() {
    var scene = idle();
    scene.startOverloaded();

    scene.run(5);
    Stage.check(scene.inSync() <= 2 * PARTITIONS / 3, "it joins although it is overloaded");
    scene.run(6);
    Stage.check(scene.inSync() == PARTITIONS, "it has not joined in time");
    scene.run(10);
    Stage.check(scene.leads() <= PREFERRED / 2, "it leads although it is overloaded");
    scene.run(21);
    Stage.check(scene.leads() == PREFERRED, "it does not lead in time");
  }

  public static void aPartitionBelowItsMinimumGetsTheBrokerAtOnce() {
    var scene = new RejoinScenes(Map.of("min.insync.replicas", "3"), false);
    scene.startOverloaded();

    scene.run(1);

    Stage.check(scene.inSync() == PARTITIONS, "a join is deferred");
    Stage.check(scene.leads() == 0, "it leads although it is overloaded");
  }

  public static void theFailureOfAnotherBrokerEndsTheWait() {
    var scene = idle();
    scene.startOverloaded();
    scene.run(1);
    Stage.check(scene.inSync() < PARTITIONS / 2, "no join is deferred");

    scene.cluster.nodes().getFirst().kill();
    scene.run(2);

    Stage.check(scene.inSync() == PARTITIONS, "a join is still deferred");
  }

  public static void leadershipStaysWithoutAutomaticRebalancing() {
    var scene = new RejoinScenes(Map.of("auto.leader.rebalance.enable", "false"), false);
    scene.start();

    scene.run(5);

    Stage.check(scene.inSync() == PARTITIONS, "it has not joined");
    Stage.check(scene.leads() == 0, "it leads");
  }

  public static void leadershipReturnsAfterAMinuteByDefault() {
    var scene = withDefaultDelay("", Map.of());
    scene.start();
    scene.run(1);
    Stage.check(scene.inSync() == PARTITIONS, "it has not joined");
    scene.run(58);
    Stage.check(scene.leads() == 0, "it leads before clients can know its address");
    scene.run(3);
    Stage.check(scene.leads() == PREFERRED, "it does not lead");
  }

  public static void clientsThatReachTheBrokerLateWaitFromTheEndOfTheDelay() {
    var scene = withDefaultDelay("", Map.of());
    var network = scene.stage.world.network();
    network.cut(SimulatedCluster.CLIENTS, scene.node.name());
    scene.start();
    scene.run(55);
    int partition =
        IntStream.range(0, PARTITIONS)
            .filter(it -> scene.partition(it).replicas[0] == scene.node.id())
            .findFirst()
            .orElseThrow();
    VirtualNode clients = scene.stage.world.node(SimulatedCluster.CLIENTS);
    var producer =
        new SteadyClient(clients, scene.cluster.bootstrap(), SteadyCluster.TOPIC, partition, 1_000);
    producer.start();
    scene.run(15);
    network.heal();
    scene.run(3);

    long gap = producer.longestGap();
    Stage.check(gap > 8 * SECOND && gap < 12 * SECOND, "no write for " + gap + " ns");
  }

  /// One of the two other nodes is not the active controller, so that cut fences no broker. Its
  /// partitions get writes, and so drop the restarted broker from their ISRs during the cut.
  public static void aBrokerThatIsCutOffFromALeaderDoesNotLead() {
    for (int index = 0; index < 2; index++) {
      var scene = withDefaultDelay("", Map.of());
      SimulatedNode other = scene.cluster.nodes().get(index);
      scene.start();
      scene.run(55);
      var network = scene.stage.world.network();
      network.cut(scene.node.name(), other.name());
      scene.writeToPartitionsOf(other);

      scene.run(60);
      Stage.check(scene.leads() == 0, "it leads although it does not reach a replica");
      network.heal();
      scene.run(40);
      Stage.check(scene.leads() == PREFERRED, "it does not lead");
    }
  }

  public static void thePeriodicElectionWaitsForTheDelayToo() {
    var scene = withDefaultDelay("", Map.of("leader.imbalance.check.interval.seconds", "5"));
    scene.start();
    scene.run(58);
    Stage.check(scene.leads() == 0, "it leads before clients can know its address");
    scene.run(10);
    Stage.check(scene.leads() == PREFERRED, "it does not lead");
  }

  public static void aPreferredRegionWaitsForTheDelayToo() {
    var scene = withDefaultDelay(" regions=3", Map.of("preferred.leader.region", REGION));
    scene.start();
    scene.run(58);
    Stage.check(scene.leads() == 0, "it leads before clients can know its address");
    scene.run(8);
    Stage.check(scene.leads() == PARTITIONS, "it does not lead");
  }

  public static void theBalancerWaitsForARaisedDelayToo() {
    var scene =
        withDefaultDelay(
            "", Map.of("balancer.mode", "automatic", "leader.return.delay.ms", "100000"));
    scene.start();
    scene.run(98);
    Stage.check(scene.leads() == 0, "it leads before clients can know its address");
    scene.run(5);
    Stage.check(scene.leads() == PREFERRED, "it does not lead");
  }

  /// A rolling restart often ends with the controllers.
  public static void aRestartedControllerWaitsForTheDelayToo() {
    var stage =
        new SteadyCluster(
            2,
            "nodes=1 workloads=background",
            Map.of("leader.imbalance.check.interval.seconds", "5"));
    IntStream.range(0, 3).forEach(_ -> stage.cluster.addBroker());
    var scene = new RejoinScenes(stage, false);
    scene.start();
    scene.run(1);
    SimulatedNode controller = scene.cluster.nodes().getFirst();
    controller.stop();
    stage.await("the controller's stop", () -> !controller.isUp());
    controller.start();
    stage.await("the controller's start", controller::isReady);
    int afterFailover = scene.leads();

    scene.run(50);
    Stage.check(scene.leads() == afterFailover, "it leads before clients can know its address");
    scene.run(20);
    Stage.check(scene.leads() > afterFailover, "it does not lead");
  }

  public static void aBrokerThatIsNeededLeadsDuringTheDelay() {
    var scene = withDefaultDelay("", Map.of());
    scene.start();
    scene.run(1);

    SimulatedNode next = scene.cluster.nodes().get(1);
    next.stop();
    scene.run(1);

    Stage.check(!next.isUp(), "the next node of a rolling restart has not stopped");
    Stage.check(scene.leads() > 0, "it has taken over nothing");
    Stage.check(scene.partitions().stream().allMatch(it -> it.leader > 0), "a leader is missing");
  }

  public static void aConfiguredCheckIntervalIsHonoured() {
    var scene = new RejoinScenes(Map.of("leader.imbalance.check.interval.seconds", "20"), false);
    scene.start();
    scene.run(5);
    Stage.check(scene.leads() == 0, "it leads before the check");
    scene.run(20);
    Stage.check(scene.leads() == PREFERRED, "it does not lead");
  }

  private void writeToPartitionsOf(SimulatedNode leader) {
    VirtualNode clients = stage.world.node(SimulatedCluster.CLIENTS);
    IntStream.range(0, PARTITIONS)
        .filter(it -> partition(it).leader == leader.id())
        .mapToObj(
            it -> new SteadyClient(clients, cluster.bootstrap(), SteadyCluster.TOPIC, it, 30_000))
        .forEach(SteadyClient::start);
  }

  private boolean refusesClients() {
    VirtualNode clients = stage.world.node(SimulatedCluster.CLIENTS);
    var refused = new AtomicBoolean();
    var loop = clients.loops().getFirst();
    var watch = new ProcessWatch(clients, loop, (_, _) -> refused.set(true));
    var target = new ProcessWatch.Target(node.id(), 0, node.name(), SimulatedCluster.BROKER_PORT);
    loop.execute(() -> watch.watchOnly(List.of(target)));
    run(1);
    loop.execute(watch::close);
    return refused.get();
  }

  private void start() {
    node.start();
    stage.await("the start", node::isReady);
  }

  /// Its loops stand still for 30 of every 35 ms, which is not slow enough for an impairment.
  private void startOverloaded() {
    node.start();
    node.machine().starve(SECOND / 200, 7 * SECOND / 200);
    stage.await("the start", node::isReady);
  }

  private void run(int seconds) {
    stage.world.runFor(seconds * SECOND);
  }

  private int countSteps(IntSupplier value, int target) {
    var seen = new TreeSet<Integer>();
    for (int i = 0; i < 100 && !seen.contains(target); i++) {
      stage.world.runFor(SECOND / 10);
      seen.add(value.getAsInt());
    }
    Stage.check(seen.contains(target), "it has only reached " + seen);
    return seen.tailSet(1).size();
  }

  private int inSync() {
    return (int) partitions().stream().filter(it -> Replicas.contains(it.isr, node.id())).count();
  }

  private int leads() {
    return cluster.leads(node);
  }

  private PartitionRegistration partition(int index) {
    return Objects.requireNonNull(cluster.image())
        .topics()
        .getTopic(SteadyCluster.TOPIC)
        .partitions()
        .get(index);
  }

  private Collection<PartitionRegistration> partitions() {
    return Objects.requireNonNull(cluster.image())
        .topics()
        .getTopic(SteadyCluster.TOPIC)
        .partitions()
        .values();
  }
}

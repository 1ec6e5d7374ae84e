package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static io.millrace.simulation.SteadyCluster.TOPIC;
import static io.millrace.simulation.scene.Stage.check;

import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.WireClient;
import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerRegistrationResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.metadata.PartitionRegistration;

/// The exceptions to the rules by which the controller replaces a node, or is itself replaced.
public final class FencingScenes {

  private FencingScenes() {}

  /// Its timers are those of a node that names no other.
  public static void aSingleNodeKeepsLeadingThroughPausesAndSlowSyncs() {
    var stage =
        new SteadyCluster(
            2,
            1,
            Map.of("broker.session.timeout.ms", "2000", "broker.heartbeat.interval.ms", "1000"));
    stage.start().serve(1, 30_000);
    VirtualNode machine = stage.cluster.nodes().getFirst().machine();
    int epoch = partition(stage, 0).leaderEpoch;

    for (int seconds = 1; seconds <= 8; seconds++) {
      stage.world.runFor(10 * SECOND + seconds * SECOND / 8);
      machine.pause(seconds * SECOND);
      stage.world.runFor(10 * SECOND);
    }
    machine.disk().faults().syncNanos(3 * SECOND);
    stage.world.runFor(30 * SECOND);

    check(partition(stage, 0).leaderEpoch == epoch, "the partition has lost its leader");
  }

  /// It has no lease, and does not report writes without idempotence.
  public static void aKafkaBrokerStaysListedThroughAPause() {
    var stage = new SteadyCluster(2, 1, Map.of()).start();
    String host = stage.cluster.host(1);
    WireClient controller = client(stage, host + ":" + SimulatedCluster.CONTROLLER_PORT);
    var registration = SiteAdmin.kafkaBroker(stage.cluster.clusterId());
    long epoch =
        ((BrokerRegistrationResponseData) controller.call(registration, stage::await))
            .brokerEpoch();
    var heartbeat =
        new BrokerHeartbeatRequestData()
            .setBrokerId(registration.brokerId())
            .setBrokerEpoch(epoch)
            .setCurrentMetadataOffset(epoch);
    for (int i = 0; i < 20; i++) {
      stage.world.runFor(2 * SECOND);
      controller.call(heartbeat, stage::await);
    }

    stage.world.runFor(8 * SECOND);

    WireClient broker = client(stage, stage.cluster.bootstrap().getFirst());
    var metadata = (MetadataResponseData) broker.call(new MetadataRequestData(), stage::await);
    check(metadata.brokers().find(registration.brokerId()) != null, "clients cannot find it");
  }

  /// A firewall rejects the controllers, and lets clients and heartbeats pass.
  public static void aBrokerThatRefusesTheControllerIsFencedOnce() {
    var stage = new SteadyCluster(2, 5, Map.of()).start();
    VirtualNode clients = stage.world.node(SimulatedCluster.CLIENTS);
    var topic = new TopicSetUp(clients, stage.cluster.bootstrap(), TOPIC, 5, 1);
    topic.start();
    stage.await("the topic", topic::isDone);
    stage.world.runFor(SECOND);
    SimulatedNode broker = stage.cluster.nodes().getLast();
    int index =
        IntStream.range(0, 5)
            .filter(it -> partition(stage, it).leader == broker.id())
            .findFirst()
            .orElseThrow();
    var producer = new SteadyClient(clients, stage.cluster.bootstrap(), TOPIC, index, 30_000);
    producer.start();

    for (SimulatedNode voter : stage.cluster.nodes().subList(0, 3)) {
      stage.world.network().link(voter.name(), broker.name()).rejectConnects();
      stage.world.network().reset(voter.name(), broker.name());
    }
    stage.await("the fencing", () -> stage.cluster.fenced().contains(broker.id()));
    stage.world.runFor(2 * SECOND);
    producer.forgetGaps();
    stage.world.runFor(5 * SECOND);

    check(producer.longestGap() < SECOND / 10, "writes stop: " + producer.story());
  }

  /// The last controllers would wait in vain for a successor, in every run. In some runs a broker
  /// still waits 3 s for the response of a controller that has stopped first.
  public static void aClusterThatStopsAsAWholeReturnsWithinASecond() {
    var gapsMs =
        IntStream.rangeClosed(1, 5).mapToLong(FencingScenes::gapOfAStop).summaryStatistics();

    check(gapsMs.getMin() < 1_000 && gapsMs.getMax() < 4_000, "no write for these ms: " + gapsMs);
  }

  private static long gapOfAStop(int seed) {
    var stage = new SteadyCluster(seed, 3, Map.of()).start();
    stage.serve(3, 1_000);
    stage.world.runFor(2 * SECOND);
    stage.clients.forEach(SteadyClient::forgetGaps);

    stage.cluster.nodes().forEach(SimulatedNode::stop);
    stage.await("the stop", () -> stage.cluster.nodes().stream().noneMatch(SimulatedNode::isUp));
    stage.start().world.runFor(2 * SECOND);
    return stage.longestGapMs();
  }

  private static WireClient client(SteadyCluster stage, String address) {
    VirtualNode machine = stage.world.node(SimulatedCluster.CLIENTS);
    return new ClusterClient(machine, machine.loops().getFirst(), "probe", List.of(address)).any();
  }

  private static PartitionRegistration partition(SteadyCluster stage, int index) {
    return Objects.requireNonNull(stage.cluster.image())
        .topics()
        .getTopic(TOPIC)
        .partitions()
        .get(index);
  }
}

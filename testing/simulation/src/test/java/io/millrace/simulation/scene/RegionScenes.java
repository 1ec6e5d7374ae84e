package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static io.millrace.simulation.scene.Stage.check;

import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.admin.health.RegionLoss;
import io.millrace.admin.health.VoterRacks;
import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.Link;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Three nodes under load, in three regions 120 ms apart. Each leads one partition. These scenes
/// need the simulator's class loader.
public final class RegionScenes {

  /// The default of Kafka's producer, so that no client timeout helps.
  private static final int REQUEST_TIMEOUT_MS = 30_000;

  private final SteadyCluster stage;

  private RegionScenes(int regions) {
    stage =
        new SteadyCluster(
            4,
            "nodes=3 regions=" + regions,
            Map.of("leader.imbalance.check.interval.seconds", "1"));
    stage.cluster.startAll();
    stage.await("the cluster forms", stage.cluster::allReady);
    stage.serve(3, REQUEST_TIMEOUT_MS);
    stage.clients.forEach(client -> client.timeoutMs(REQUEST_TIMEOUT_MS));
    stage.world.runFor(4 * SECOND);
  }

  private Link link(int from, int to) {
    return stage.world.network().link(stage.cluster.host(from), stage.cluster.host(to));
  }

  /// Each pair in turn, so that two of the cuts involve the active controller.
  public static void writesResumeWhenTwoRegionsLoseEachOther() {
    RegionScenes scene = new RegionScenes(3);
    for (int from = 1; from <= 3; from++) {
      int to = from % 3 + 1;
      scene.link(to, from).cut();
      scene.survivesCut(from, to);
    }
  }

  /// The links from the controller, to it, and between the others.
  public static void writesResumeWhenOneDirectionFails() {
    RegionScenes scene = new RegionScenes(3);
    for (int from = 1; from <= 3; from++) {
      scene.survivesCut(from, from % 3 + 1);
    }
  }

  private void survivesCut(int from, int to) {
    stage.clients.forEach(SteadyClient::forgetGaps);
    link(from, to).cut();
    stage.world.runFor(8 * SECOND);
    for (SteadyClient client : stage.clients) {
      check(
          client.longestGap() < 5 * SECOND,
          "writes stalled after the cut from " + from + " to " + to + ": " + client.story());
    }
    stage.world.network().heal();
    stage.await(
        "replicas and leaders return",
        () ->
            stage.cluster.isWhole()
                && stage.cluster.nodes().stream().allMatch(node -> stage.cluster.leads(node) == 1));
    stage.world.runFor(4 * SECOND);
  }

  /// Round trips jump to one second.
  public static void aSlowLinkChangesNoIsr() {
    RegionScenes scene = new RegionScenes(3);
    int before = scene.partitionChanges();
    for (Link link :
        List.of(scene.link(1, 2), scene.link(2, 1), scene.link(1, 3), scene.link(3, 1))) {
      link.latency(SECOND * 2 / 5, SECOND * 9 / 20).bandwidth(50_000);
    }
    scene.stage.world.runFor(20 * SECOND);
    check(scene.partitionChanges() == before, "an ISR or a leader has changed");
  }

  /// The link fails for five seconds in every seven.
  public static void anUnstableLinkShrinksTheIsrOnce() {
    RegionScenes scene = new RegionScenes(3);
    Link link = scene.cutWithoutFencing();
    int before = scene.partitionChanges();
    check(scene.stage.cluster.fewestInSync() == 2, "no ISR has shrunk");
    for (int i = 0; i < 2; i++) {
      link.heal();
      scene.stage.world.runFor(2 * SECOND);
      link.cut();
      scene.stage.world.runFor(5 * SECOND);
    }
    check(scene.partitionChanges() == before, "the ISR flaps");
  }

  public static void withoutRacksOnlyTheLagTimeShrinksTheIsr() {
    RegionScenes scene = new RegionScenes(1);
    scene.cutWithoutFencing();
    check(scene.stage.cluster.fewestInSync() == 3, "an ISR has shrunk");
  }

  /// The two brokers of the region still list each other.
  public static void writesResumeWhenARegionWithTwoBrokersIsCutOff() {
    var stage = new SteadyCluster(4, "nodes=6 regions=3", Map.of()).start();
    stage.serve(6, REQUEST_TIMEOUT_MS);
    stage.clients.forEach(client -> client.timeoutMs(REQUEST_TIMEOUT_MS));
    stage.world.runFor(6 * SECOND);
    stage.clients.forEach(SteadyClient::forgetGaps);

    cutOff(stage, List.of(3, 6));
    stage.world.runFor(10 * SECOND);

    check(stage.longestGapMs() < 5_000, "no write for " + stage.longestGapMs() + " ms");
  }

  private static void cutOff(SteadyCluster stage, List<Integer> region) {
    for (SimulatedNode node : stage.cluster.nodes()) {
      if (!region.contains(node.id())) {
        region.forEach(id -> stage.world.network().cut(stage.cluster.host(id), node.name()));
      }
    }
  }

  public static void healthLocatesADedicatedController() {
    var stage = new SteadyCluster(4, "nodes=3 regions=3", Map.of());
    stage.cluster.nodes().getFirst().configure(Map.of("broker.rack", "eu/a"));
    stage
        .cluster
        .nodes()
        .getLast()
        .configure(
            Map.of(
                "process.roles",
                "controller",
                "broker.rack",
                "ap/a",
                "listeners",
                "CONTROLLER://n3:9093",
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"));
    stage.cluster.startAll();
    stage.await("the cluster forms", stage.cluster::allReady);
    stage.world.runFor(2 * SECOND);

    VoterRacks voters = read(stage, VoterRacks.OPERATION);
    check(voters.racks().equals(Map.of(3, "ap/a")), voters.toString());
    HealthReport health = read(stage, HealthReport.OPERATION);
    check(health.regionLoss().contains(new RegionLoss("ap", "yes")), health.toString());
  }

  private static <R> R read(SteadyCluster stage, Operation<NoParameters, R> operation) {
    var machine = stage.world.node("operator");
    var client =
        new ClusterClient(
            machine,
            machine.loops().getFirst(),
            "operator",
            stage.cluster.bootstrap().subList(0, 1));
    var response = new CompletableFuture<ApiMessage>();
    var request = KafkaTransport.read(operation, new NoParameters());
    client
        .loop()
        .execute(() -> client.toAny(ApiKeys.DESCRIBE_CONFIGS, request, response::complete));
    return KafkaTransport.response(
        operation, (DescribeConfigsResponseData) stage.world.await(response, 10 * SECOND));
  }

  /// Cuts the link between the two nodes that are not the active controller, and waits 5 s.
  private Link cutWithoutFencing() {
    for (int from = 1; from <= 3; from++) {
      Link link = link(from, from % 3 + 1).cut();
      stage.world.runFor(5 * SECOND);
      if (stage.cluster.fenced().isEmpty()) {
        return link;
      }
      link.heal();
      stage.await("the replicas return", stage.cluster::isWhole);
      stage.world.runFor(4 * SECOND);
    }
    throw new AssertionError("every cut fences a broker");
  }

  private int partitionChanges() {
    return Objects.requireNonNull(stage.cluster.image())
        .topics()
        .getTopic(SteadyCluster.TOPIC)
        .partitions()
        .values()
        .stream()
        .mapToInt(partition -> partition.partitionEpoch)
        .sum();
  }
}

package io.millrace.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation;
import io.millrace.admin.health.HealthReport;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.virtual.VirtualDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.metadata.Replicas;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Five brokers with `balancer.mode=repair`, and a topic with three replicas.
@ExtendWith(InRunLoader.class)
class RepairTest {
  private static final int PARTITIONS = 10;
  private static final String AFTER = "balancer.repair.after.ms";
  private static final String MODE = "balancer.mode";
  private static final Path FIRST_DISK = Path.of("/data1");
  private static final Path SECOND_DISK = Path.of("/data2");
  private static final int MB = 1_000_000;

  private LinkedClusters clusters;
  private Site site;
  private SimulatedCluster cluster;

  @Test
  void aDeadBrokerIsReplacedAfterFifteenMinutesAndASecondOneLosesNothing() {
    start(Map.of(MODE, "repair"));
    SimulatedNode dead = node(5);
    int held = cluster.holds(dead);
    dead.kill();
    run(14 * 60);
    assertThat(cluster.holds(dead)).isEqualTo(held);
    assertThat(problem("repair_scheduled").text())
        .startsWith("the repair of " + held + " replicas starts in ");
    assertThat(problem("broker_away").remedy()).endsWith("millrace broker drain 5 --execute");

    run(60);
    awaitRepair(dead);
    run(2);
    assertThat(problems()).noneMatch(it -> it.kind().startsWith("repair"));
    assertThat(problem("broker_away").remedy()).endsWith("millrace broker remove 5");

    node(4).kill();
    run(15);
    for (int i = 0; i < PARTITIONS; i++) {
      assertThat(site.produce(orders(i), "second")).isEqualTo(Errors.NONE);
      assertThat(site.values(orders(i))).containsExactly("first", "second");
    }
  }

  @Test
  void aDiskThatFailsWithoutTrafficIsNoticedWithinAMinute() {
    start(
        Map.of(
            MODE,
            "repair",
            AFTER,
            "1000",
            "log.dirs",
            "/data1,/data2",
            "metadata.log.dir",
            "/data"));
    run(70);
    int held = cluster.holds(node(5));
    node(5).machine().disk().faults().die(Path.of("/data1"));
    run(65);
    assertThat(cluster.holds(node(5))).isLessThan(held);
    assertThat(cluster.fewestInSync()).isEqualTo(3);
  }

  @Test
  void oneSettingPausesAndResumesRepairs() {
    start(Map.of(MODE, "repair", AFTER, "10000"));
    SimulatedNode dead = node(5);
    int held = cluster.holds(dead);
    dead.kill();
    run(5);
    assertThat(set("1", MODE, "off")).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(set("", MODE, "of")).isEqualTo(Errors.INVALID_REQUEST);
    follow(problem("repair_scheduled"));
    run(20);
    assertThat(cluster.holds(dead)).isEqualTo(held);
    follow(problem("repair_blocked"));
    awaitRepair(dead);
  }

  @Test
  void aRepairWaitsUntilABrokerIsAddedToTheRackOfTheLostOne() {
    startInRacks();
    SimulatedNode dead = node(5);
    dead.kill();
    run(6);
    assertThat(cluster.holds(dead)).isEqualTo(PARTITIONS);
    assertThat(problem("repair_blocked").remedy())
        .isEqualTo("add or uncordon a broker in the rack of the lost one");

    SimulatedNode added = cluster.addBroker();
    added.configure(Map.of("broker.rack", "c"));
    added.start();
    awaitRepair(dead);
    assertThat(cluster.holds(added)).isEqualTo(PARTITIONS);
  }

  @Test
  void aRepairWaitsUntilABrokerWithFreeSpaceIsAdded() {
    start(Map.of(MODE, "repair", AFTER, "1000", "balancer.disk.full.percent", "1"));
    for (SimulatedNode node : cluster.nodes()) {
      VirtualDisk disk = node.machine().disk();
      long usedBytes =
          disk.filesBelow(Path.of("/")).stream().mapToLong(file -> disk.peek(file).length).sum();
      disk.faults().capacity(50 * usedBytes);
    }
    SimulatedNode dead = node(5);
    int held = cluster.holds(dead);
    dead.kill();
    run(6);
    assertThat(cluster.holds(dead)).isEqualTo(held);
    assertThat(problem("repair_blocked").remedy()).startsWith("add a broker");

    SimulatedNode added = cluster.addBroker();
    added.start();
    awaitRepair(dead);
    assertThat(cluster.holds(added)).isEqualTo(held);
  }

  @Test
  void aRepairWaitsUntilAnOperatorsReassignmentIsCancelled() {
    start(Map.of(MODE, "repair", AFTER, "3000"));
    SimulatedNode dead = node(5);
    site.send(AdminRequests.reassign("orders", 0, List.of(1, 2, 5)));
    run(2);
    dead.kill();
    run(1);
    site.send(node(1), AdminRequests.reassign("orders", 0, List.of(5)));
    run(10);
    assertThat(cluster.holds(dead)).isOne();
    assertThat(problem("repair_blocked").remedy()).endsWith("millrace partition cancel");

    var cancel = AdminRequests.reassign("orders", 0, List.of());
    cancel.topics().getFirst().partitions().getFirst().setReplicas(null);
    site.send(node(1), cancel);
    awaitRepair(dead);
  }

  /// `millrace size` and `MonthModelTest` assume rounds of copies, without a gap between them.
  @Test
  void aRebuildTakesAsLongAsItsRoundsOfCopies() {
    int copySeconds = 4;
    // Requests to the controller share the links, and each may wait for one record.
    int recordBytes = 5_000;
    int recordsPerSecond = 20;
    start(
        Map.of(
            MODE, "repair", AFTER, "0", "balancer.moves", "1", "replica.fetch.max.bytes", "6000"));
    SimulatedNode dead = node(5);
    site.send(AdminRequests.grow("orders", 2 * PARTITIONS));
    run(2);
    List<List<Integer>> assignment = assignment();
    for (int i = 0; i < assignment.size() * copySeconds * recordsPerSecond; i++) {
      if (assignment.get(i % assignment.size()).contains(dead.id())) {
        site.produce(orders(i % assignment.size()), "x".repeat(recordBytes)).maybeThrow();
      }
    }
    int rounds = Math.ceilDiv(cluster.holds(dead), 4);
    clusters.world.network().everyLink(it -> it.bandwidth(recordBytes * recordsPerSecond));
    long startNanos = clusters.world.nanos();
    dead.kill();
    awaitRepair(dead);

    double seconds = (clusters.world.nanos() - startNanos) / 1e9;
    System.out.printf("%d rounds of %d s took %.1f s%n", rounds, copySeconds, seconds);
    // The last replicas may have the same two targets, which adds a round.
    assertThat(seconds).isBetween(1.0 * rounds * copySeconds, (rounds + 1) * (copySeconds + 1.5));
  }

  @Test
  void copiesGoToTheDisksOnWhichTheyFitTogether() {
    startInRacks();
    SimulatedNode target = addTargetWithDisks(2 * MB, 10 * MB);
    node(5).kill();
    awaitRepair(node(5));
    assertThat(segments(target, orders(0))).isNotEmpty().allMatch(it -> it.startsWith(SECOND_DISK));
    assertThat(segments(target, orders(1))).isNotEmpty().allMatch(it -> it.startsWith(SECOND_DISK));
  }

  @Test
  void anOperatorsCopiesCountEachOtherAndPauseIfTheyDoNotFit() {
    startInRacks();
    SimulatedNode target = addTargetWithDisks(2 * MB, 6 * MB);
    for (int i = 0; i < 2; i++) {
      site.send(node(1), AdminRequests.reassign("orders", i, List.of(1, 3, target.id())));
    }
    run(15);
    assertThat(cluster.moving()).isOne();
    assertThat(problem("copy_paused").remedy()).endsWith("millrace partition cancel");
    assertThat(target.machine().disk().usableBytes(SECOND_DISK)).isGreaterThan(2 * MB);
    assertThat(target.machine().disk().usableBytes(FIRST_DISK)).isGreaterThan(MB);

    resize(target, 20 * MB, 20 * MB);
    clusters.await("the move", () -> cluster.moving() == 0);
    assertThat(problems()).noneMatch(it -> it.kind().equals("copy_paused"));
  }

  @Test
  void aRepairIsCancelledWhenItNoLongerFits() {
    startInRacks();
    SimulatedNode target = addTargetWithDisks(20 * MB, 20 * MB);
    set("", "follower.replication.throttled.rate", "20000");
    node(5).kill();
    clusters.await("the last copies", () -> cluster.holds(target) == PARTITIONS);
    run(2);
    resize(target, 3 * MB, 3 * MB);
    run(25);
    assertThat(cluster.moving()).isZero();
    assertThat(cluster.holds(node(5))).isEqualTo(2);
    assertThat(problem("repair_blocked").remedy()).endsWith("free disk space");

    set("", "follower.replication.throttled.rate", "100000000");
    resize(target, 20 * MB, 20 * MB);
    awaitRepair(node(5));
  }

  /// Each restart is an outage, and some replace the active controller.
  @Test
  void theCountdownPausesWhileAnotherBrokerRestarts() {
    start(Map.of(MODE, "repair", AFTER, "60000"));
    SimulatedNode dead = node(5);
    int held = cluster.holds(dead);
    dead.kill();
    for (int id : List.of(1, 2, 3, 4, 1, 2)) {
      if (id == 4) {
        assertThat(cluster.holds(dead)).isEqualTo(held);
      }
      run(12);
      node(id).stop();
      run(10);
      node(id).start();
    }
    run(10);
    assertThat(cluster.holds(dead)).isZero();
  }

  @Test
  void aRestartInAClusterOfThreeIsNoBlockedRepair() {
    clusters = new LinkedClusters(1, 3, Map.of(MODE, "repair", AFTER, "20000"), "east");
    startWithTopic();
    node(3).stop();
    run(15);
    assertThat(problems()).noneMatch(it -> it.kind().startsWith("repair"));
    run(10);
    assertThat(problem("repair_blocked").remedy()).startsWith("start the brokers, or add others");
  }

  @Test
  void aBrokerThatReturnsAfterItsRepairGetsAHintToBalance() {
    start(Map.of(MODE, "repair", AFTER, "1000"));
    assertThat(problems()).noneMatch(it -> it.kind().equals("broker_empty"));
    node(5).kill();
    awaitRepair(node(5));
    node(5).start();
    run(8);
    assertThat(problem("broker_empty").text()).isEqualTo("broker 5 holds no replicas");
    assertThat(problem("broker_empty").remedy()).endsWith("millrace partition balance --execute");
  }

  @Test
  void aRollingRestartMovesNothing() {
    start(Map.of(MODE, "repair", AFTER, "10000"));
    List<List<Integer>> before = assignment();
    for (int id : List.of(1, 2, 3, 4, 5, 5)) {
      node(id).stop();
      run(6);
      node(id).start();
      clusters.await("the broker is in sync", cluster::isWhole);
    }
    run(15);
    assertThat(assignment()).isEqualTo(before);
  }

  @Test
  void aNewControllerCancelsAMoveWhoseTargetIsLost() {
    start(Map.of());
    SimulatedNode dead = cluster.addBroker();
    SimulatedNode target = cluster.addBroker();
    List.of(dead, target).forEach(SimulatedNode::start);
    clusters.await("the brokers join", cluster::allReady);
    site.send(AdminRequests.reassign("orders", 0, List.of(1, 2, dead.id())));
    clusters.await("the move", () -> cluster.holds(dead) == 1 && cluster.moving() == 0);
    // The repair chooses the empty broker, and the throttle keeps it running.
    set("", "follower.replication.throttled.rate", "1");
    for (int i = 0; i < 3; i++) {
      site.produce(orders(0), "x".repeat(700_000));
    }
    dead.kill();
    set("", AFTER, "5000");
    set("", MODE, "repair");
    clusters.await("the repair starts", () -> cluster.holds(target) == 1);
    target.kill();
    run(2);
    assertThat(cluster.moving()).isOne();

    SimulatedNode controller =
        node(
            ((DescribeQuorumResponseData)
                    site.send(
                        DescribeQuorumRequest.singletonRequest(
                            Topic.CLUSTER_METADATA_TOPIC_PARTITION)))
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .leaderId());
    controller.kill();
    run(3);
    controller.start();
    awaitRepair(dead);
    assertThat(cluster.holds(target)).isZero();
  }

  @Test
  void aNewTieredReplicaCopiesOnlyWhatTheStoreLacks() {
    start(
        Map.of(
            MODE,
            "repair",
            AFTER,
            "1000",
            "tier.store",
            "file:/east",
            "rlmm.config.remote.log.metadata.topic.num.partitions",
            "2"));
    var tiered = new TopicPartition("tiered", 0);
    site.createTopic("tiered", 1, Map.of("remote.storage.enable", "true", "segment.ms", "1000"));
    List<String> values = IntStream.range(0, 10).mapToObj(it -> "v" + it).toList();
    for (String value : values) {
      site.produce(tiered, value).maybeThrow();
      run(2);
    }
    run(5);
    SimulatedNode dead = site.leader(tiered);
    dead.kill();
    awaitRepair(dead);

    int[] replicas =
        Objects.requireNonNull(cluster.image())
            .topics()
            .getTopic("tiered")
            .partitions()
            .get(0)
            .replicas;
    assertThat(segments(node(replicas[0]), tiered)).hasSizeGreaterThanOrEqualTo(9);
    assertThat(segments(node(replicas[2]), tiered)).hasSizeLessThanOrEqualTo(2);

    site.send(node(replicas[0]), AdminRequests.reassign("tiered", 0, List.of(replicas[2])));
    run(3);
    assertThat(site.values(tiered)).isEqualTo(values);
  }

  private static List<Path> segments(SimulatedNode node, TopicPartition partition) {
    return node.machine().disk().filesBelow(Path.of("/")).stream()
        .filter(file -> file.toString().matches(".*/" + partition + "/\\d+\\.log"))
        .toList();
  }

  private void start(Map<String, String> properties) {
    clusters = new LinkedClusters(1, 5, properties, "east");
    startWithTopic();
  }

  /// Broker 5 is alone in rack c.
  private void startInRacks() {
    clusters = new LinkedClusters(1, 5, Map.of(MODE, "repair", AFTER, "1000"), "east");
    cluster = clusters.site("east").cluster;
    List<String> racks = List.of("a", "a", "b", "b", "c");
    cluster.nodes().forEach(it -> it.configure(Map.of("broker.rack", racks.get(it.id() - 1))));
    startWithTopic();
  }

  /// Adds a broker to rack c, and fills two partitions with 3 MB each.
  private SimulatedNode addTargetWithDisks(long firstBytes, long secondBytes) {
    SimulatedNode target = cluster.addBroker();
    target.configure(
        Map.of("broker.rack", "c", "log.dirs", "/data1,/data2", "metadata.log.dir", "/data"));
    resize(target, firstBytes, secondBytes);
    target.start();
    for (int i = 0; i < 60; i++) {
      site.produce(orders(i % 2), "x".repeat(MB / 10)).maybeThrow();
    }
    clusters.await("the broker joins", cluster::allReady);
    return target;
  }

  private static void resize(SimulatedNode node, long firstBytes, long secondBytes) {
    node.machine()
        .disk()
        .faults()
        .capacity(FIRST_DISK, firstBytes)
        .capacity(SECOND_DISK, secondBytes);
  }

  private void startWithTopic() {
    var bucket = new Bucket(_ -> {});
    clusters.objectStores(_ -> bucket);
    clusters.start();
    site = clusters.site("east");
    cluster = site.cluster;
    site.createTopic("orders", PARTITIONS, Map.of());
    for (int i = 0; i < PARTITIONS; i++) {
      site.produce(orders(i), "first").maybeThrow();
    }
  }

  private void awaitRepair(SimulatedNode dead) {
    clusters.await(
        "the repair",
        () -> cluster.holds(dead) == 0 && cluster.moving() == 0 && cluster.fewestInSync() == 3);
  }

  /// Applies a remedy that ends with a setting for all brokers.
  private void follow(HealthReport.Entry problem) {
    String[] setting =
        problem.remedy().split("millrace config set broker default ", 2)[1].split("=", 2);
    assertThat(set("", setting[0], setting[1])).isEqualTo(Errors.NONE);
  }

  private Errors set(String broker, String key, String value) {
    var request =
        AdminRequests.set(
            new ConfigResource(ConfigResource.Type.BROKER, broker), Map.of(key, value));
    var response = (IncrementalAlterConfigsResponseData) site.send(node(1), request);
    return Errors.forCode(response.responses().getFirst().errorCode());
  }

  private List<HealthReport.Entry> problems() {
    return site.read(HealthReport.OPERATION, new Operation.NoParameters()).problems();
  }

  private HealthReport.Entry problem(String kind) {
    List<HealthReport.Entry> problems = problems();
    assertThat(problems).extracting(HealthReport.Entry::kind).contains(kind);
    return problems.stream().filter(it -> it.kind().equals(kind)).findFirst().orElseThrow();
  }

  private List<List<Integer>> assignment() {
    var partitions =
        Objects.requireNonNull(cluster.image()).topics().getTopic("orders").partitions();
    return new TreeMap<>(partitions)
        .values().stream().map(it -> Replicas.toList(it.replicas)).toList();
  }

  private SimulatedNode node(int id) {
    return cluster.nodes().get(id - 1);
  }

  private void run(int seconds) {
    clusters.world.runFor(seconds * LinkedClusters.SECOND);
  }

  private static TopicPartition orders(int index) {
    return new TopicPartition("orders", index);
  }
}

package io.millrace.simulation.identity;

import static io.millrace.simulation.identity.Machines.ALL;
import static io.millrace.simulation.identity.Machines.DATA;
import static io.millrace.simulation.identity.Machines.METADATA;
import static io.millrace.simulation.identity.Machines.METADATA_LOG;
import static io.millrace.simulation.identity.Machines.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.identity.ClusterIncarnation;
import io.millrace.simulation.identity.Machines.Machine;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterResponseData;

/// Voters that return with empty or old disks.
public final class RestoreScenes {
  private RestoreScenes() {}

  public static void aRestoredNodeReusesNoProducerIdOrLeaderEpoch() {
    var cluster = new Machines(1, 1, false);
    Machine node = cluster.node(1);
    cluster.createTopic("orders", 1);
    var backup = node.backUp(METADATA);
    restart(cluster, cluster.nodes, 3);
    cluster.createTopic("later", 1);
    long producerId = node.newProducerId();
    int epoch = leaderEpoch(node);
    assertThat(producerId).isZero();
    assertThat(epoch).isLessThan(10);

    node.kill();
    node.restore(METADATA, backup);
    cluster.start(cluster.nodes);

    assertThat(node.newProducerId()).isGreaterThan(producerId);
    assertThat(leaderEpoch(node)).isGreaterThan(epoch);
    restart(cluster, cluster.nodes, 1);
    assertThat(leaderEpoch(node)).as("raised once").isLessThan(20_000);
    assertThat(node.hasStrayLogs()).isTrue();
  }

  /// No running node has any evidence of the restore.
  public static void theProducerIdsOfALateBrokerAreNotReused() {
    var cluster = new Machines(1, 2, true);
    cluster.createTopic("orders", 2);
    var backup = cluster.node(1).backUp(ALL);
    Machine late = cluster.node(2);
    long producerId = late.newProducerId();
    cluster.nodes.forEach(Machine::kill);
    cluster.node(1).restore(ALL, backup);
    cluster.start(List.of(cluster.node(1)));
    assertThat(cluster.node(1).newProducerId()).isGreaterThan(producerId);

    expectRefusal(late, "has committed metadata");
    late.erase(METADATA_LOG);
    cluster.start(List.of(late));
    assertThat(leaderEpoch(late)).isGreaterThan(10_000);
    assertThat(late.hasStrayLogs()).isFalse();
  }

  public static void restoredVotersWaitForTheLastOne() {
    var cluster = new Machines(3, 3, false);
    List<Machine> restored = rollBackTwoVoters(cluster, METADATA_LOG);
    expectNoQuorum(cluster, restored);
    expectRecovery(cluster, cluster.nodes);
  }

  public static void allVotersCanBeRestored() {
    var cluster = new Machines(3, 3, true);
    cluster.createTopic("orders", 3);
    var backups = cluster.nodes.stream().map(it -> it.backUp(METADATA)).toList();
    restart(cluster, cluster.nodes, 2);
    long producerId = cluster.node(3).newProducerId();
    int epoch = leaderEpoch(cluster.node(3));
    cluster.nodes.forEach(Machine::kill);
    cluster.nodes.forEach(it -> it.restore(METADATA, backups.get(it.id - 1)));
    expectRecovery(cluster, cluster.nodes);
    assertThat(cluster.node(1).newProducerId()).isGreaterThan(producerId);
    assertThat(leaderEpoch(cluster.node(1))).isGreaterThan(epoch);
  }

  public static void aMajorityWithOldDisksOverwritesNothing() {
    for (int restarts : new int[] {1, 4}) {
      var cluster = new Machines(3, 4, true);
      List<Machine> old = rollBackTwoVoters(cluster, ALL);
      restart(cluster, old, restarts);
      expectRefusal(cluster.node(4), "has committed metadata");
      expectRefusal(cluster.node(3), "has committed metadata");

      old.forEach(Machine::kill);
      old.forEach(it -> it.restore(METADATA_LOG, cluster.node(3).backUp(METADATA_LOG)));
      expectRecovery(cluster, cluster.nodes);
    }
  }

  public static void aMajorityWithOldDisksElectsARunningSurvivor() {
    var cluster = new Machines(3, 3, true);
    List<Machine> old = rollBackTwoVoters(cluster, ALL);
    cluster.node(3).start();
    expectRecovery(cluster, old);
  }

  public static void aClusterFormedAgainIsRefused() {
    Machines cluster = stoppedCluster(4, true);
    List<Machine> empty = cluster.nodes.subList(0, 2);
    Uuid incarnation = ClusterIncarnation.of(cluster.node(3).image());
    empty.forEach(it -> it.erase(ALL));
    restart(cluster, empty, 4);
    expectRefusal(cluster.node(3), "incarnation " + incarnation);
    cluster.node(4).erase(METADATA);
    assertThat(cluster.node(4).refusal()).contains("incarnation " + incarnation);

    empty.forEach(Machine::kill);
    empty.forEach(it -> it.erase(ALL));
    expectRecovery(cluster, cluster.nodes);
    var described =
        (DescribeClusterResponseData) cluster.node(1).send(ClusterIncarnation.request());
    assertThat(ClusterIncarnation.of(described))
        .isEqualTo(incarnation)
        .isNotEqualTo(Uuid.ZERO_UUID);
  }

  public static void aDataDiskOfAnotherIncarnationIsRefused() {
    var cluster = new Machines(1, 1, true);
    Machine node = cluster.node(1);
    cluster.createTopic("orders", 1);
    var data = node.backUp(DATA);
    var metadataLog = node.backUp(METADATA_LOG);
    node.kill();
    node.erase(ALL);
    cluster.start(cluster.nodes);
    node.kill();
    node.restore(METADATA_LOG, metadataLog);
    assertThat(node.refusal()).contains("the quorum has incarnation");
    node.restore(DATA, data);
    expectRefusal(node, DATA + " belongs to cluster incarnation");
  }

  public static void staticVotersWithNewDisksJoinAndNeverFormACluster() {
    for (Path disk : List.of(METADATA, ALL)) {
      Machines cluster = stoppedCluster(3, true);
      List<Machine> replaced = cluster.nodes.subList(0, 2);
      for (Machine node : replaced) {
        node.erase(disk);
        node.joinOnly = true;
      }
      expectNoQuorum(cluster, replaced);
      expectRecovery(cluster, cluster.nodes);
    }
  }

  public static void aVoterWithoutItsLogDoesNotElectAStaleOne() {
    for (boolean staticVoters : new boolean[] {true, false}) {
      var cluster = new Machines(3, 3, staticVoters);
      cluster.node(3).kill();
      cluster.world.runFor(3 * SECOND);
      cluster.createTopic("orders", 2);
      cluster.nodes.forEach(Machine::kill);
      cluster.node(2).erase(staticVoters ? ALL : METADATA_LOG);
      expectNoQuorum(cluster, cluster.nodes.subList(1, 3));
      expectRecovery(cluster, cluster.nodes);
    }
  }

  public static void theMetadataOfABrokerRestoresAllVoters() {
    for (boolean staticVoters : new boolean[] {true, false}) {
      Machines cluster = stoppedCluster(4, staticVoters);
      List<Machine> voters = cluster.nodes.subList(0, 3);
      voters.forEach(it -> it.erase(METADATA_LOG));
      expectNoQuorum(cluster, voters);
      voters.forEach(it -> it.restore(METADATA_LOG, cluster.node(4).backUp(METADATA_LOG)));
      expectRecovery(cluster, cluster.nodes);
    }
  }

  private static Machines stoppedCluster(int size, boolean staticVoters) {
    var cluster = new Machines(3, size, staticVoters);
    cluster.createTopic("orders", size);
    cluster.nodes.forEach(Machine::kill);
    return cluster;
  }

  /// Leaves all nodes stopped. The restored directories predate the topic.
  private static List<Machine> rollBackTwoVoters(Machines cluster, Path directory) {
    List<Machine> two = cluster.nodes.subList(0, 2);
    var backups = two.stream().map(it -> it.backUp(directory)).toList();
    restart(cluster, cluster.nodes, 1);
    cluster.createTopic("orders", cluster.nodes.size());
    cluster.nodes.forEach(Machine::kill);
    two.forEach(it -> it.restore(directory, backups.get(it.id - 1)));
    return two;
  }

  private static void restart(Machines cluster, List<Machine> nodes, int times) {
    for (int i = 0; i < times; i++) {
      nodes.forEach(Machine::kill);
      cluster.start(nodes);
    }
  }

  private static void expectNoQuorum(Machines cluster, List<Machine> nodes) {
    nodes.forEach(Machine::start);
    cluster.world.runFor(15 * SECOND);
    for (Machine node : nodes) {
      assertThat(node.failure).isNull();
      assertThat(node.image().isEmpty()).as(node.host).isTrue();
      node.kill();
    }
  }

  private static void expectRefusal(Machine node, String message) {
    Path segment = METADATA_LOG.resolve("00000000000000000000.log");
    byte[] before = node.backUp(METADATA_LOG).get(segment);
    assertThat(node.refusal()).contains(message);
    assertThat(node.backUp(METADATA_LOG).get(segment)).isNotEmpty().isEqualTo(before);
    assertThat(node.hasStrayLogs()).isFalse();
  }

  private static void expectRecovery(Machines cluster, List<Machine> stopped) {
    cluster.start(stopped);
    for (Machine node : cluster.nodes) {
      assertThat(node.image().topics().getTopic("orders")).as(node.host).isNotNull();
      assertThat(node.hasStrayLogs()).isFalse();
    }
  }

  private static int leaderEpoch(Machine node) {
    return node.image().topics().getTopic("orders").partitions().get(0).leaderEpoch;
  }
}

package io.millrace.simulation.identity;

import static io.millrace.simulation.identity.Machines.ALL;
import static io.millrace.simulation.identity.Machines.METADATA;
import static io.millrace.simulation.identity.Machines.METADATA_LOG;
import static io.millrace.simulation.identity.Machines.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.identity.ClusterIncarnation;
import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.metadata.raft.MetadataLog;
import io.millrace.simulation.identity.Machines.Machine;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.metadata.PartitionRegistration;

/// A quorum is rebuilt from one survivor, and its former voters return.
public final class QuorumRecoveryScenes {
  private static final Path COPY = Path.of("/copy");

  private QuorumRecoveryScenes() {}

  public static void theSurvivorServesAloneAndFormerVotersReturnAsObservers() {
    for (boolean staticVoters : new boolean[] {true, false}) {
      var cluster = new Machines(3, 3, staticVoters);
      Machine survivor = cluster.node(1);
      cluster.createTopic("orders", 3);
      long producerId = cluster.node(2).newProducerId();
      Uuid incarnation = ClusterIncarnation.of(survivor.image());
      cluster.nodes.forEach(Machine::kill);

      survivor.recoverQuorum(List.of());
      cluster.start(List.of(survivor));

      assertThat(orders(survivor).leader).isEqualTo(1);
      assertThat(orders(survivor).leaderEpoch).isGreaterThan(10_000);
      assertThat(survivor.newProducerId()).isGreaterThan(producerId);
      assertThat(ClusterIncarnation.of(survivor.image())).isEqualTo(incarnation);

      cluster.start(cluster.nodes.subList(1, 3));
      expectOneCluster(cluster, 1);
      cluster.nodes.forEach(Machine::kill);
      cluster.start(cluster.nodes);
      expectOneCluster(cluster, 1);
    }
  }

  public static void aRunningFormerMajorityStopsAndKeepsItsNewerData() {
    var cluster = new Machines(3, 3, true);
    cluster.createTopic("orders", 3);
    cluster.node(3).kill();
    cluster.world.runFor(3 * SECOND);
    cluster.createTopic("later", 2);
    List<Machine> former = cluster.nodes.subList(0, 2);
    // Only connections that the new voter opens can reach them.
    cluster.node(3).controllerPort = 9094;

    cluster.node(3).recoverQuorum(List.of());
    cluster.start(List.of(cluster.node(3)));
    cluster.await(() -> former.stream().allMatch(it -> it.failure != null));

    former.forEach(it -> assertThat(it.failure).contains("The quorum was recovered"));
    cluster.start(former);
    former.forEach(it -> assertThat(it.hasStrayLogs()).isTrue());
    assertThat(voters(cluster.node(1))).containsExactly(3);

    cluster.nodes.forEach(Machine::kill);
    cluster.node(1).recoverQuorum(List.of(METADATA_LOG.resolve("before-recovery-1")));
    cluster.start(List.of(cluster.node(1)));
    assertThat(cluster.node(1).image().topics().getTopic("later")).isNotNull();
  }

  public static void aBrokersLogRebuildsTheQuorumOnEmptyControllers() {
    for (boolean staticVoters : new boolean[] {true, false}) {
      var cluster = new Machines(3, 4, staticVoters);
      cluster.createTopic("orders", 4);
      cluster.nodes.forEach(Machine::kill);
      for (Machine voter : cluster.nodes.subList(0, 3)) {
        voter.erase(ALL);
        voter.joinOnly = true;
      }
      Map<Path, byte[]> copy = new TreeMap<>();
      cluster
          .node(4)
          .backUp(METADATA)
          .forEach((file, bytes) -> copy.put(COPY.resolve(METADATA.relativize(file)), bytes));
      cluster.node(2).restore(COPY, copy);

      cluster.node(2).recoverQuorum(List.of(COPY));
      cluster.start(cluster.nodes);

      expectOneCluster(cluster, 2);
      assertThat(orders(cluster.node(2)).leader).isEqualTo(4);
    }
  }

  private static void expectOneCluster(Machines cluster, int voter) {
    cluster.await(() -> orders(cluster.node(voter)).isr.length == cluster.nodes.size());
    for (Machine node : cluster.nodes) {
      assertThat(voters(node)).containsExactly(voter);
      assertThat(MetadataRestores.count(node.image())).isEqualTo(1);
      assertThat(node.hasStrayLogs()).isFalse();
    }
  }

  private static List<Integer> voters(Machine node) {
    var response =
        (DescribeQuorumResponseData)
            node.send(DescribeQuorumRequest.singletonRequest(MetadataLog.PARTITION));
    return response.topics().getFirst().partitions().getFirst().currentVoters().stream()
        .map(DescribeQuorumResponseData.ReplicaState::replicaId)
        .toList();
  }

  private static PartitionRegistration orders(Machine node) {
    return node.image().topics().getTopic("orders").partitions().get(0);
  }
}

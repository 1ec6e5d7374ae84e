package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.budget.BudgetSettings;
import io.millrace.replication.partition.Partition;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.virtual.DiskFaults;
import io.millrace.virtual.VirtualDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.metadata.PartitionRegistration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// With default timers and `min.insync.replicas=1`, no guard lets one more failure lose records.
/// Broker 1 is the controller, and broker 2 the first leader.
@ExtendWith(InRunLoader.class)
class RedundancyTest {
  private static final TopicPartition ID = new TopicPartition("orders", 0);
  private static final Path DISK = SimulatedNode.METADATA_DIRECTORY;
  private static final long FLOOR_BYTES = 128 << 20;

  private LinkedClusters clusters;
  private Site site;
  private SteadyClient client;

  /// @param racks of the replicas; empty for none
  private void start(String... racks) {
    clusters =
        new LinkedClusters(
            2, 1, Map.of(BudgetSettings.MIN_FREE, Long.toString(FLOOR_BYTES)), "east");
    site = clusters.site("east");
    List<Integer> replicas = new ArrayList<>();
    for (String rack : racks) {
      SimulatedNode broker = site.cluster.addBroker();
      broker.configure(rack.isEmpty() ? Map.of() : Map.of("broker.rack", rack));
      replicas.add(broker.id());
    }
    clusters.start();
    var topic =
        new CreatableTopic()
            .setName(ID.topic())
            .setNumPartitions(-1)
            .setReplicationFactor((short) -1);
    topic.assignments().add(new CreatableReplicaAssignment().setBrokerIds(replicas));
    var request = new CreateTopicsRequestData().setTimeoutMs(5_000);
    request.topics().add(topic);
    site.send(request);
    client =
        new SteadyClient(
            clusters.world.node(SimulatedCluster.CLIENTS),
            site.cluster.bootstrap(),
            ID.topic(),
            0,
            5_000);
    client.start();
    // Sessions shorten after a few regular heartbeats.
    run(4);
  }

  @ParameterizedTest
  @CsvSource({"slow, 3", "slow, 2", "nearly full, 3", "nearly full, 2", "starved, 3"})
  void oneOfTwoReplicasKeepsReplicatingWhileItIsImpaired(String impairment, int broker) {
    start("", "");
    impair(broker, impairment);
    run(15);
    assertThat(replica(broker).hosted().directory().isImpaired()).isTrue();
    assertThat(state().leader).isEqualTo(5 - broker);
    expectWrites();
    expectTakeoverBy(broker);
  }

  @ParameterizedTest
  @CsvSource({"hanging, 3", "hanging, 2", "frozen, 3", "frozen, 2", "unreachable, 3"})
  void writesWaitForOneOfTwoReplicasAsInKafka(String impairment, int broker) {
    start("eu", "us");
    impair(broker, impairment);
    run(7);
    expectTakeoverBy(broker);
  }

  @ParameterizedTest
  @CsvSource({"hanging, 46", "frozen, 10"})
  void kafkasTimeoutsStillRemoveTheSecondReplica(String impairment, int seconds) {
    start("", "");
    if (impairment.equals("frozen")) {
      node(3).machine().pause(60 * SECOND);
    } else {
      faults(3).hang(DISK, clusters.world.nanos() + 60 * SECOND);
    }
    run(seconds);
    assertThat(state().isr).containsExactly(2);
  }

  @Test
  void aReplicaThatCannotWriteLeavesAtOnceAndStaysOutUntilItCan() {
    start("", "");
    impair(3, "full");
    run(2);
    assertThat(state().isr).containsExactly(2);
    expectWrites();

    clusters.world.node(SimulatedCluster.CLIENTS).kill();
    int epoch = state().partitionEpoch;
    run(15);
    assertThat(state().partitionEpoch).isEqualTo(epoch);

    faults(3).calm();
    clusters.await("the replica returns", site.cluster::isWhole);
  }

  @ParameterizedTest
  @CsvSource({"slow, true", "nearly full, false"})
  void aThirdReplicaLeavesAndReturnsWhenItIsNeeded(String impairment, boolean keepsFetching) {
    start("", "", "");
    impair(4, impairment);
    run(10);
    assertThat(state().isr).containsExactlyInAnyOrder(2, 3);
    long acknowledged = client.lastOffset();
    run(2);
    assertThat(replica(4).logEndOffset() > acknowledged).isEqualTo(keepsFetching);

    node(3).kill();
    run(3);
    expectTakeoverBy(4);
  }

  @Test
  void ofTwoSlowReplicasOneStays() {
    start("", "", "");
    impair(3, "slow");
    impair(4, "slow");
    run(12);
    assertThat(state().isr).hasSize(2).contains(2);
    expectTakeoverBy(state().isr[0] + state().isr[1] - 2);
  }

  @Test
  void twoFollowersThatFreezeTogetherStay() {
    start("", "", "");
    impair(3, "frozen");
    impair(4, "frozen");
    run(7);
    assertThat(state().isr).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource({"slow, us/a", "slow, eu/b", "unreachable, us/a"})
  void theOnlyCopyInAnotherLocationStays(String impairment, String rack) {
    start("eu/a", "eu/a", rack);
    impair(4, impairment);
    run(10);
    expectTakeoverBy(4);
  }

  @Test
  void aSlowReplicaReturnsWhenTheRestIsInOneZone() {
    start("eu/a", "eu/a", "eu/b", "eu/b");
    impair(5, "slow");
    run(10);
    assertThat(state().isr).containsExactlyInAnyOrder(2, 3, 4);

    node(4).kill();
    run(3);
    expectTakeoverBy(5);
  }

  private void impair(int broker, String impairment) {
    switch (impairment) {
      case "slow" -> faults(broker).syncNanos(2_000).slow(10_000);
      case "starved" -> node(broker).machine().starve(SECOND / 50, 2 * SECOND / 5);
      case "hanging" -> faults(broker).hang(DISK, clusters.world.nanos() + 8 * SECOND);
      case "frozen" -> node(broker).machine().pause(8 * SECOND);
      case "nearly full" -> {
        VirtualDisk disk = node(broker).machine().disk();
        faults(broker).capacity(disk.totalBytes(DISK) - disk.usableBytes(DISK) + FLOOR_BYTES / 4);
      }
      case "full" -> faults(broker).fill(DISK.resolve(ID.toString()));
      case "unreachable" ->
          clusters.world.network().link(node(broker).name(), node(2).name()).cut();
      default -> throw new IllegalArgumentException(impairment);
    }
  }

  private void expectWrites() {
    long before = client.lastOffset();
    run(2);
    assertThat(client.lastOffset()).isGreaterThan(before);
  }

  /// Crashes all other replicas.
  private void expectTakeoverBy(int survivor) {
    // New records would hide a shorter log.
    clusters.world.node(SimulatedCluster.CLIENTS).kill();
    for (int broker : state().replicas) {
      if (broker != survivor) {
        node(broker).kill();
      }
    }
    run(3);
    assertThat(state().leader).isEqualTo(survivor);
    assertThat(client.lastOffset()).isPositive().isLessThan(replica(survivor).logEndOffset());
  }

  private void run(int seconds) {
    clusters.world.runFor(seconds * SECOND);
  }

  private PartitionRegistration state() {
    return site.cluster.image().topics().getTopic(ID.topic()).partitions().get(0);
  }

  private SimulatedNode node(int broker) {
    return site.cluster.nodes().get(broker - 1);
  }

  private Partition replica(int broker) {
    return node(broker).assembly().hosted().partition(ID);
  }

  private DiskFaults faults(int broker) {
    return node(broker).machine().disk().faults();
  }
}

package io.millrace.simulation;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.metadata.Replicas;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A cluster of four brokers that balances itself gets a fifth, which is empty, while producers
/// write; then a disk fills; then the new broker is lost again.
///
/// The new broker gets its share of replicas and leaders, two partitions at a time; never has a
/// partition fewer replicas in sync than before, and nothing that was acknowledged is missing. From
/// the full disk just enough is moved, although moved replicas lie there for a minute. While a
/// broker is missing nothing is moved.
@ExtendWith(InRunLoader.class)
class BalanceTest {

  private static final int NODES = 5;
  private static final int PARTITIONS = 8;
  private static final int MOVES = 2;
  private static final int CALM_MS = 5_000;
  private static final int INTERVAL_MS = 5_000;
  private static final int CLIENT_PATIENCE_MS = 3_000;
  private static final Path DATA = Path.of("/data");

  private SteadyCluster stage;
  private SimulatedCluster cluster;

  @Test
  void anEmptyBrokerGetsItsShareAndProducersHardlyNotice() {
    stage =
        new SteadyCluster(
            1,
            NODES,
            Map.of(
                // On a volume of a few megabytes, the floor would act before the balancer.
                "log.dir.min.free.bytes",
                "0",
                "balancer.mode",
                "automatic",
                "balancer.moves",
                Integer.toString(MOVES),
                "balancer.calm.ms",
                Integer.toString(CALM_MS),
                "balancer.interval.ms",
                Integer.toString(INTERVAL_MS)));
    cluster = stage.cluster;

    List<SimulatedNode> first = cluster.nodes().subList(0, NODES - 1);
    SimulatedNode last = cluster.nodes().getLast();
    first.forEach(SimulatedNode::start);
    stage.await("the cluster forms", () -> first.stream().allMatch(SimulatedNode::isReady));
    stage.serve(PARTITIONS, CLIENT_PATIENCE_MS);
    // The replicas must outweigh the 4 MiB that each node reserves on its disk.
    stage.clients.forEach(client -> client.valueBytes(1_000));
    stage.world.runFor(3 * SECOND);
    stage.clients.forEach(SteadyClient::forgetGaps);

    last.start();
    int share = PARTITIONS * 3 / NODES;
    stage.await(
        "the new broker's share",
        () -> {
          checkMoves();
          return cluster.moving() == 0 && cluster.holds(last) >= share && cluster.leads(last) > 0;
        });
    assertThat(stage.longestGapMs()).isBetween(10L, 100L);
    nothingIsLost();
    justEnoughLeavesAFullDisk(first.getFirst());
    nothingMovesWithout(last);
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, SteadyCluster.TOPIC);
    assertThat(
            Objects.requireNonNull(cluster.image()).configs().configMapForResource(topic).keySet())
        .noneMatch(key -> key.contains("throttled"));
  }

  /// Nobody writes any more, so that the disk is as full as it is made: 90 %. It is emptied to 80
  /// %, for which one of its five or six replicas is enough, or two.
  private void justEnoughLeavesAFullDisk(SimulatedNode full) {
    stage.world.node(SimulatedCluster.CLIENTS).kill();
    // Until the files of the earlier moves are deleted.
    stage.world.runFor(75 * SECOND);
    int held = cluster.holds(full);
    VirtualDisk disk = full.machine().disk();
    long used = disk.totalBytes(DATA) - disk.usableBytes(DATA);
    disk.faults().capacity(used / 9 * 10);
    stage.await(
        "the full disk is emptied",
        () -> {
          checkMoves();
          return cluster.moving() == 0 && cluster.holds(full) < held;
        });
    stage.world.runFor(4 * INTERVAL_MS * (SECOND / 1_000));
    assertThat(cluster.holds(full)).isGreaterThanOrEqualTo(held - 2);
    disk.faults().calm();
  }

  /// Each leader has what was acknowledged, and has committed it. A move may just have ended, so
  /// the new leader may still lack the image, and its high watermark is a fetch behind.
  private void nothingIsLost() {
    for (SteadyClient client : stage.clients) {
      long acknowledged = client.lastOffset();
      stage.world.runUntil(() -> atLeader(client, Partition::logEndOffset) >= 0, SECOND / 100);
      assertThat(acknowledged)
          .isNotNegative()
          .isLessThan(atLeader(client, Partition::logEndOffset));
      stage.world.runUntil(
          () -> atLeader(client, Partition::highWatermark) > acknowledged, SECOND / 10);
    }
  }

  private void checkMoves() {
    var partitions =
        Objects.requireNonNull(cluster.image())
            .topics()
            .getTopic(SteadyCluster.TOPIC)
            .partitions()
            .values();
    for (SimulatedNode node : cluster.nodes()) {
      assertThat(partitions.stream().filter(it -> Replicas.contains(it.addingReplicas, node.id())))
          .hasSizeLessThanOrEqualTo(MOVES);
    }
    assertThat(cluster.fewestInSync()).isGreaterThanOrEqualTo(3);
  }

  /// -1 without a leader.
  private long atLeader(SteadyClient client, ToLongFunction<Partition> offset) {
    long most = -1;
    for (SimulatedNode node : cluster.nodes()) {
      if (node.assembly() instanceof NodeAssembly assembly
          && assembly.hosted().partition(client.partition()) instanceof Partition partition
          && partition.isLeader()) {
        most = Math.max(most, offset.applyAsLong(partition));
      }
    }
    return most;
  }

  /// It is expected back, and has what it had.
  private void nothingMovesWithout(SimulatedNode lost) {
    int held = cluster.holds(lost);
    lost.kill();
    for (int i = 0; i < 4 * CALM_MS / 1_000; i++) {
      stage.world.runFor(SECOND);
      assertThat(cluster.moving()).isZero();
      assertThat(cluster.holds(lost)).isEqualTo(held);
    }
  }
}

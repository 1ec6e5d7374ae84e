package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;

import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.producer.DefaultClients;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.protocol.Errors;

/// What Java clients with their defaults see of a rolling restart. The broker that takes over gets
/// its metadata later than the former leader, so a client that follows a hint arrives first.
public final class RollingRestartScenes {
  private static final int PARTITIONS = 6;
  private static final long LAG_NANOS = 5_000_000;

  /// Half of a back-off.
  private static final long MAX_LATENCY_MS = 50;

  private final SteadyCluster stage = new SteadyCluster(1, 3, Map.of()).start();
  private final List<SimulatedNode> nodes = stage.cluster.nodes();
  private final DefaultClients clients =
      new DefaultClients(
          stage.makeTopic(PARTITIONS), stage.cluster.bootstrap(), SteadyCluster.TOPIC, PARTITIONS);

  private RollingRestartScenes() {
    clients.start();
    stage.world.runFor(SECOND / 2);
    clients.backoffs.clear();
    var _ = clients.takeLongestMs();
  }

  /// The wait for an epoch that never comes delays only one request per second.
  public static void aValidationWaitsForAnUnknownEpochOnlyOnce() {
    var scene = new RollingRestartScenes();

    long firstMs = scene.validateFutureEpochMs();
    long secondMs = scene.validateFutureEpochMs();

    Stage.check(firstMs >= 100 && firstMs < 150, "the first request takes " + firstMs + " ms");
    Stage.check(secondMs < 50, "the second request takes " + secondMs + " ms");
  }

  /// Every error of a controlled shutdown, and of the return of leadership, has a usable hint.
  public static void noClientBacksOff() {
    var scene = new RollingRestartScenes();
    for (SimulatedNode node : scene.nodes) {
      scene.delayTrafficTo(scene.nodes.get(node.id() % scene.nodes.size()));
      node.stop();
      scene.stage.await("the stop", () -> !node.isUp());
      scene.check("the stop of node " + node.id());

      scene.delayTrafficTo(node);
      node.start();
      scene.stage.await("the return", () -> scene.stage.cluster.isWhole() && scene.leads(node));
      scene.check("the return of node " + node.id());
    }
  }

  private long validateFutureEpochMs() {
    var topic = new OffsetForLeaderTopic().setTopic(SteadyCluster.TOPIC);
    topic.partitions().add(new OffsetForLeaderPartition().setCurrentLeaderEpoch(1_000));
    var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
    request.topics().add(topic);
    VirtualNode machine = stage.world.node(SimulatedCluster.CLIENTS);
    List<String> broker = stage.cluster.bootstrap().subList(0, 1);
    var client = new ClusterClient(machine, machine.loops().getFirst(), "misinformed", broker);
    long startNanos = stage.world.nanos();
    Errors error = Requests.error(client.any().call(request, stage::await));
    Stage.check(error == Errors.UNKNOWN_LEADER_EPOCH, "the response has " + error);
    return (stage.world.nanos() - startNanos) / 1_000_000;
  }

  private void delayTrafficTo(SimulatedNode late) {
    for (SimulatedNode from : nodes) {
      for (SimulatedNode to : nodes) {
        long nanos = to == late && from != late ? LAG_NANOS : 0;
        stage.world.network().link(from.name(), to.name()).distance(nanos);
      }
    }
  }

  /// Whether it leads all partitions that prefer it.
  private boolean leads(SimulatedNode node) {
    var topics = Objects.requireNonNull(stage.cluster.image()).topics();
    return topics.getTopic(SteadyCluster.TOPIC).partitions().values().stream()
        .allMatch(it -> it.replicas[0] != node.id() || it.leader == node.id());
  }

  private void check(String phase) {
    stage.world.runFor(SECOND / 4);
    long longestMs = clients.takeLongestMs();
    Stage.check(clients.backoffs.isEmpty(), phase + " causes back-offs: " + clients.backoffs);
    Stage.check(
        longestMs > 0 && longestMs < MAX_LATENCY_MS,
        phase + " delays a record by " + longestMs + " ms");
  }
}

package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static io.millrace.simulation.SteadyCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Actions trigger needlessly, and cost what `docs/differences.md#actions-that-can-be-needless`
/// says. The timers are the defaults.
public final class InterventionCostScenes {
  private final SteadyCluster stage;
  private final ClusterClient client;

  private InterventionCostScenes(String layout) {
    stage = new SteadyCluster(1, layout, Map.of()).start();
    VirtualNode machine = stage.world.node(SimulatedCluster.CLIENTS);
    client =
        new ClusterClient(machine, machine.loops().getFirst(), "probe", stage.cluster.bootstrap());
    client.loop().execute(() -> client.refresh(List.of(), _ -> {}));
    stage.await("the brokers' addresses", () -> client.knows(3));
  }

  public static void aCutOffLeaderRefusesWritesOnlyUntilItsFollowersResume() {
    var scene = new InterventionCostScenes("nodes=3 regions=3 workloads=background");
    scene.stage.serve(1, 30_000);
    scene.run(5);
    SteadyClient producer = scene.stage.clients.getFirst();
    SimulatedNode leader = scene.leader();

    scene.followers().forEach(it -> it.machine().pause(8 * SECOND));
    scene.run(12);

    assertThat(producer.story()).contains(Errors.NOT_ENOUGH_REPLICAS.name());
    assertThat(scene.stage.longestGapMs()).isLessThan(10_000);
    assertThat(scene.leader()).isSameAs(leader);
    int sent = producer.stop();
    scene.run(60);
    assertThat(producer.lastOffset() + 1).as("stored records").isEqualTo(sent);
  }

  public static void aWriteToAFollowerWaitsOnceASecond() {
    var scene = new InterventionCostScenes("nodes=3");
    scene.stage.makeTopic(1);
    scene.run(5);
    SimulatedNode follower = scene.followers().getFirst();

    assertThat(scene.refusalMs(follower)).isBetween(100L, 120L);
    assertThat(scene.refusalMs(follower)).isLessThan(20);
    scene.run(1);
    assertThat(scene.refusalMs(follower)).isBetween(100L, 120L);
  }

  private long refusalMs(SimulatedNode broker) {
    var records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
    var topic = Objects.requireNonNull(stage.cluster.image()).topics().getTopic(TOPIC);
    var request = Requests.produce(topic.id(), 0, records).setAcks((short) -1);
    long startNanos = stage.world.nanos();
    var response = client.broker(broker.id()).call(request, stage::await);
    assertThat(Requests.error(response)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    return (stage.world.nanos() - startNanos) / 1_000_000;
  }

  private SimulatedNode leader() {
    var topic = Objects.requireNonNull(stage.cluster.image()).topics().getTopic(TOPIC);
    return stage.cluster.nodes().get(topic.partitions().get(0).leader - 1);
  }

  private List<SimulatedNode> followers() {
    return stage.cluster.nodes().stream().filter(it -> it != leader()).toList();
  }

  private void run(int seconds) {
    stage.world.runFor(seconds * SECOND);
  }
}

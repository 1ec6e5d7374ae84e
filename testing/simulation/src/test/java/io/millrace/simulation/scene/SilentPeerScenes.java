package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static io.millrace.simulation.SteadyCluster.TOPIC;
import static io.millrace.simulation.scene.Stage.check;

import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.admin.TopicSetUp;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/// A leader loses contact with other nodes, and no other broker takes over its partition. Producers
/// without idempotence write to it with each value of `acks`. As in Kafka, every record must be
/// stored once. The timers are the defaults.
public final class SilentPeerScenes {
  private static final int TIMEOUT_MS = 30_000;

  private final SteadyCluster stage;
  private final VirtualNode clients;
  private final List<SteadyClient> producers = new ArrayList<>();
  private final SimulatedNode leader;

  private SilentPeerScenes(int nodes, int replicas) {
    this(nodes, replicas, Map.of());
  }

  private SilentPeerScenes(int nodes, int replicas, Map<String, String> settings) {
    stage = new SteadyCluster(2, nodes, settings).start();
    clients = stage.world.node(SimulatedCluster.CLIENTS);
    createTopic(TOPIC, 1, replicas);
    // Brokers with replicated partitions have the short session.
    createTopic("replicated", nodes, 3);
    addProducer(it -> it.timeoutMs(TIMEOUT_MS));
    // This one's timeout.ms is shorter than all faults.
    addProducer(SteadyClient::acksOne);
    addProducer(SteadyClient::acksZero);
    run(5);
    leader = stage.cluster.nodes().get(leaderId() - 1);
  }

  public static void theOtherNodesPause() {
    for (int seconds : new int[] {3, 8, 20}) {
      var scene = new SilentPeerScenes(3, 3);
      scene.others().forEach(it -> it.machine().pause(seconds * SECOND));
      scene.run(seconds);
      scene.expectEachRecordOnce();
    }
  }

  public static void theOnlyReplicaIsCutOff() {
    var scene = new SilentPeerScenes(3, 1);
    scene.cutLeaderFrom(scene.others());
    scene.expectEachRecordOnce();
  }

  /// The brokers that are no voters report that it is fenced.
  public static void theOnlyReplicaIsCutOffFromTheVoters() {
    var scene = new SilentPeerScenes(5, 1);
    scene.cutLeaderFrom(scene.others().stream().filter(it -> it.id() <= 3).toList());
    scene.expectEachRecordOnce();
  }

  /// With syncing, the `acks=all` writes of the pause would still be waiting when the broker learns
  /// of its fencing. They would then be retried, as they are with several replicas.
  public static void theOnlyReplicaPausesAndIsFenced() {
    var scene = new SilentPeerScenes(3, 1, Map.of("write.caching", "true"));
    // With its acks=0 producer, the broker has a session of 9 s.
    scene.leader.machine().pause(12 * SECOND);
    scene.awaitFencing();
    scene.expectEachRecordOnce();
  }

  private void cutLeaderFrom(List<SimulatedNode> nodes) {
    nodes.forEach(it -> stage.world.network().cut(leader.name(), it.name()));
    awaitFencing();
    run(3);
    stage.world.network().heal();
  }

  private void awaitFencing() {
    stage.await(
        "the fencing",
        () -> Objects.requireNonNull(stage.cluster.image()).cluster().broker(leader.id()).fenced());
  }

  private void expectEachRecordOnce() {
    run(10);
    int made = producers.stream().mapToInt(SteadyClient::stop).sum();
    run(2);
    check(leaderId() == leader.id(), "the leader is " + leaderId());
    long stored =
        Objects.requireNonNull(leader.assembly())
            .hosted()
            .partition(new TopicPartition(TOPIC, 0))
            .logEndOffset();
    check(stored == made, stored + " records are stored, of " + made);
  }

  private void createTopic(String name, int partitions, int replicas) {
    var topic = new TopicSetUp(clients, stage.cluster.bootstrap(), name, partitions, replicas);
    topic.start();
    stage.await("the topic", topic::isDone);
  }

  private void addProducer(Consumer<SteadyClient> settings) {
    var producer = new SteadyClient(clients, stage.cluster.bootstrap(), TOPIC, 0, TIMEOUT_MS);
    settings.accept(producer);
    producer.start();
    producers.add(producer);
  }

  private List<SimulatedNode> others() {
    return stage.cluster.nodes().stream().filter(it -> it != leader).toList();
  }

  private int leaderId() {
    return Objects.requireNonNull(stage.cluster.image())
        .topics()
        .getTopic(TOPIC)
        .partitions()
        .get(0)
        .leader;
  }

  private void run(int seconds) {
    stage.world.runFor(seconds * SECOND);
  }
}

package io.millrace.simulation.scene;

import static io.millrace.simulation.SteadyCluster.SECOND;
import static io.millrace.simulation.SteadyCluster.TOPIC;
import static io.millrace.simulation.cluster.SimulatedCluster.BROKER_PORT;
import static io.millrace.simulation.cluster.SimulatedCluster.CONTROLLER_PORT;
import static io.millrace.simulation.scene.Stage.check;
import static java.util.stream.Collectors.partitioningBy;

import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.client.producer.SteadyClient;
import io.millrace.simulation.client.transaction.SteadyTransactions;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// The network between three nodes drops packets without a reset. The timers are the defaults, so
/// `replica.socket.timeout.ms` and `replica.lag.time.max.ms` are 30 s.
public final class DroppedPacketScenes {
  private static final int PARTITIONS = 6;

  private final SteadyCluster stage = new SteadyCluster(2, 3, Map.of()).start();
  private final VirtualNode clients = stage.makeTopic(PARTITIONS);

  private DroppedPacketScenes() {}

  /// In the second run, the fetchers' second connections have a keep-alive in flight.
  public static void droppedBrokerConnectionsStopWritesForOneTimeout() {
    for (int seconds : new int[] {3, 55}) {
      var scene = new DroppedPacketScenes();
      scene.run(seconds);
      SteadyClient producer = scene.producer(0, 100);
      scene.run(2);

      scene.dropConnections(BROKER_PORT);
      scene.run(33);

      expectAtMost(31, producer.longestGap());
    }
  }

  /// Verifications and markers have connections of their own.
  public static void droppedBrokerConnectionsStopTransactionsForOneTimeout() {
    var scene = new DroppedPacketScenes();
    List<SteadyTransactions> transactions = scene.transactions();

    scene.dropConnections(BROKER_PORT);
    scene.run(30);
    scene.awaitCommits(transactions, 2);
  }

  /// Two brokers lead nothing, so the connections between them are idle until the leader is killed.
  public static void droppedIdleConnectionsHardlyDelayAFailover() {
    var stage = new SteadyCluster(2, 3, Map.of()).start();
    stage.serve(1, 30_000);
    stage.world.runFor(65 * SECOND);
    var nodes =
        stage.cluster.nodes().stream().collect(partitioningBy(it -> stage.cluster.leads(it) > 0));
    for (SimulatedNode from : nodes.get(false)) {
      for (SimulatedNode to : nodes.get(false)) {
        stage.world.network().dropConnections(from.name(), to.name(), BROKER_PORT);
      }
    }

    nodes.get(true).getFirst().kill();
    stage.world.runFor(10 * SECOND);

    expectAtMost(4, stage.clients.getFirst().longestGap());
  }

  /// Raft's timeout is the shortest. It must also rescue heartbeats and forwarded requests.
  public static void droppedControllerConnectionsFenceNoBroker() {
    var scene = new DroppedPacketScenes();
    scene.changeThroughEachBroker();
    int reigns = scene.stage.cluster.reigns();
    for (int phase = 0; phase < 8; phase++) {
      scene.stage.world.runFor(8 * SECOND + phase * SECOND / 16);

      scene.dropConnections(CONTROLLER_PORT);

      for (int step = 0; step < 300; step++) {
        scene.stage.world.runFor(SECOND / 100);
        List<Integer> fenced = scene.stage.cluster.fenced();
        check(fenced.isEmpty(), "fenced in round " + phase + ": " + fenced);
      }
      long startNanos = scene.stage.world.nanos();
      scene.changeThroughEachBroker();
      expectAtMost(1, scene.stage.world.nanos() - startNanos);
    }
    check(scene.stage.cluster.reigns() == reigns, "the controller has changed");
  }

  /// The follower keeps its session, and its fetches arrive. It leaves the ISRs of the large
  /// records at the first check after 30 s, and then replicates the small ones again.
  public static void aFollowerThatReceivesNoLargePacketsDelaysTransactionsOnce() {
    var scene = new DroppedPacketScenes();
    List<SteadyTransactions> transactions = scene.transactions();
    IntStream.range(3, PARTITIONS).forEach(it -> scene.producer(it, 2_000));
    // The leaders check their ISRs 37 s after the start of the fault.
    scene.run(8);
    List<SimulatedNode> nodes = scene.stage.cluster.nodes();
    String follower = nodes.getLast().name();
    for (SimulatedNode leader : nodes.subList(0, 2)) {
      scene.stage.world.network().link(leader.name(), follower).dropPacketsAbove(1_500);
    }

    scene.run(30);
    scene.awaitCommits(transactions, 11);
  }

  private void dropConnections(int port) {
    for (SimulatedNode from : stage.cluster.nodes()) {
      for (SimulatedNode to : stage.cluster.nodes()) {
        if (from != to) {
          stage.world.network().dropConnections(from.name(), to.name(), port);
        }
      }
    }
  }

  private SteadyClient producer(int partition, int valueBytes) {
    var producer = new SteadyClient(clients, stage.cluster.bootstrap(), TOPIC, partition, 30_000);
    producer.idempotent();
    producer.timeoutMs(30_000);
    producer.valueBytes(valueBytes);
    producer.start();
    return producer;
  }

  /// Several pairs of coordinator and partition leader.
  private List<SteadyTransactions> transactions() {
    List<SteadyTransactions> transactions =
        IntStream.range(0, 3)
            .mapToObj(it ->
                new SteadyTransactions(
                        clients,
                        stage.cluster.bootstrap(),
                        ClientSoftware.values()[it % 2],
                        "payments-" + it,
                        new TopicPartition(TOPIC, it))
                    .timeoutMs(120_000))
            .toList();
    awaitCommits(transactions, 10);
    return transactions;
  }

  /// Each producer ends two whole transactions.
  private void awaitCommits(List<SteadyTransactions> transactions, int maxSeconds) {
    long startNanos = stage.world.nanos();
    List<Long> before = transactions.stream().map(SteadyTransactions::committed).toList();
    stage.await(
        "the commits",
        () ->
            IntStream.range(0, before.size())
                .allMatch(it -> transactions.get(it).committed() >= before.get(it) + 2));
    expectAtMost(maxSeconds, stage.world.nanos() - startNanos);
  }

  private void changeThroughEachBroker() {
    for (String address : stage.cluster.bootstrap()) {
      var client =
          new ClusterClient(clients, clients.loops().getFirst(), "admin", List.of(address), 60_000);
      var response = client.any().call(AdminRequests.set(TOPIC, "86400000"), stage::await);
      check(Requests.error(response) == Errors.NONE, Objects.toString(response));
    }
  }

  private static void expectAtMost(int seconds, long nanos) {
    check(nanos <= seconds * SECOND, "clients wait for " + nanos / 1_000_000 + " ms");
  }

  private void run(int seconds) {
    stage.world.runFor(seconds * SECOND);
  }
}

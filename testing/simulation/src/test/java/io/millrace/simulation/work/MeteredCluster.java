package io.millrace.simulation.work;

import io.millrace.runtime.World;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/// A cluster without faults, and the responses and records that its clients still expect.
final class MeteredCluster {

  static final long MILLISECOND = 1_000_000;

  private static final long TIMEOUT_NANOS = 120_000 * MILLISECOND;

  /// So many that their loops delay no request.
  private static final int CLIENT_MACHINES = 8;

  private final VirtualWorld world;
  private final SimulatedCluster cluster;
  private final Map<TopicIdPartition, Long> endOffsets = new HashMap<>();
  private final Map<TopicIdPartition, Integer> readers = new HashMap<>();
  private long outstanding;
  private int clients;

  /// @param latencyNanos of every packet, one way
  MeteredCluster(int nodes, int loops, long latencyNanos, Map<String, String> settings) {
    // This seed selects none of the cluster's unusual settings.
    world = VirtualWorld.builder(2).loops(loops).build();
    world.network().everyLink(link -> link.latency(latencyNanos, latencyNanos).minWindow(1 << 30));
    cluster =
        new SimulatedCluster(
            world,
            Scenario.parse("nodes=" + nodes + " faults=none workloads=background"),
            new Timeline(world::nanos),
            _ -> false,
            settings);
    cluster.nodes().forEach(node -> node.configure(Map.of("broker.rack", rack(node.id()))));
    cluster.startAll();
    world.runUntil(cluster::allReady, TIMEOUT_NANOS);
  }

  static String rack(int broker) {
    return "zone-" + broker % 3;
  }

  NodeAssembly node(int id) {
    return Objects.requireNonNull(cluster.nodes().get(id - 1).assembly());
  }

  World machine(int id) {
    return cluster.nodes().get(id - 1).machine();
  }

  <T> T await(CompletableFuture<T> result) {
    world.runUntil(result::isDone, TIMEOUT_NANOS);
    return result.join();
  }

  Client connect(int broker) {
    return connect(broker, SimulatedCluster.BROKER_PORT, "client-" + clients);
  }

  Client connect(int broker, int port, String id) {
    int number = clients++;
    VirtualNode machine = world.node("clients-" + number % CLIENT_MACHINES);
    var loop = machine.loops().get(number / CLIENT_MACHINES % machine.loops().size());
    return new Client(machine, loop, id, cluster.host(broker), port);
  }

  /// Creates a topic whose partitions are all led by broker 1, and followed by brokers 2 and 3.
  List<TopicIdPartition> createOnFirstBroker(String name, int partitions) {
    return create(
        name,
        Collections.nCopies(partitions, List.of(1, 2, 3).subList(0, Math.min(3, cluster.size()))));
  }

  List<TopicIdPartition> create(String name, List<List<Integer>> replicas) {
    CreatableTopic topic =
        new CreatableTopic().setName(name).setNumPartitions(-1).setReplicationFactor((short) -1);
    for (int i = 0; i < replicas.size(); i++) {
      topic
          .assignments()
          .add(new CreatableReplicaAssignment().setPartitionIndex(i).setBrokerIds(replicas.get(i)));
    }
    return create(topic);
  }

  List<TopicIdPartition> create(CreatableTopic topic) {
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(60_000);
    request.topics().add(topic);
    var created =
        call(connect(1), request, CreateTopicsResponseData.class).topics().find(topic.name());
    Uuid id = created.topicId();
    // Until the followers have caught up and replicate as they do in a steady state.
    runFor(1_000 * MILLISECOND);
    return IntStream.range(0, created.numPartitions())
        .mapToObj(i -> new TopicIdPartition(id, i, topic.name()))
        .toList();
  }

  int leader(TopicIdPartition partition) {
    return cluster.image().topics().getPartition(partition.topicId(), partition.partition()).leader;
  }

  /// Sends a request whose response [#drain] waits for.
  <T extends ApiMessage> void send(
      Client client, ApiMessage request, Class<T> type, Consumer<T> onResponse) {
    outstanding++;
    client.send(request, type, onResponse.andThen(_ -> outstanding--));
  }

  <T extends ApiMessage> T call(Client client, ApiMessage request, Class<T> type) {
    List<T> responses = new ArrayList<>();
    send(client, request, type, responses::add);
    drain();
    return responses.getFirst();
  }

  /// Registers a reader, and returns the partition's end offset.
  long subscribe(TopicIdPartition partition) {
    readers.merge(partition, 1, Integer::sum);
    return endOffsets.getOrDefault(partition, 0L);
  }

  void expectDeliveries(TopicIdPartition partition) {
    endOffsets.merge(partition, 1L, Long::sum);
    outstanding += readers.getOrDefault(partition, 0);
  }

  void delivered() {
    outstanding--;
  }

  /// Runs until all requests have responses and all readers have all records, and then until the
  /// readers' next fetches have arrived.
  void drain() {
    world.runUntil(() -> outstanding == 0, TIMEOUT_NANOS);
    runFor(2 * MILLISECOND);
  }

  void runUntil(BooleanSupplier condition) {
    world.runUntil(condition, TIMEOUT_NANOS);
  }

  void resetConnections(int broker, int other) {
    world.network().reset(cluster.host(broker), cluster.host(other));
  }

  void runFor(long nanos) {
    world.runFor(nanos);
  }

  void setSyncNanos(long nanos) {
    cluster.nodes().forEach(node -> node.machine().disk().faults().syncNanos(nanos));
  }

  void setLoopUtilization(double utilization) {
    world.setLoopUtilization(utilization);
  }

  long nanos() {
    return world.nanos();
  }

  long wallMs() {
    return world.clock().wallMs();
  }
}

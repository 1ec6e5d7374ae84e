package io.millrace.simulation.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.Operation;
import io.millrace.admin.health.HealthReport;
import io.millrace.admin.health.ProblemKind;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.World;
import io.millrace.simulation.SteadyCluster;
import io.millrace.simulation.client.BlockingClient;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// A cluster with one partition each of data, offsets and transactions. Each call runs the
/// simulation until its response has arrived.
final class CoordinatorCluster {
  static final TopicPartition DATA = new TopicPartition(SteadyCluster.TOPIC, 0);
  static final TopicPartition OFFSETS = new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, 0);
  static final TopicPartition TRANSACTIONS =
      new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, 0);

  final SteadyCluster stage;
  private final ClusterClient client;

  CoordinatorCluster(int nodes, Map<String, String> settings) {
    Map<String, String> all = new TreeMap<>(settings);
    all.put("offsets.topic.num.partitions", "1");
    all.put("transaction.state.log.num.partitions", "1");
    all.put("auto.leader.rebalance.enable", "false");
    stage = new SteadyCluster(1, nodes, all);
    stage.cluster.startAll();
    stage.await("the nodes", stage.cluster::allReady);
    World machine = stage.makeTopic(1);
    client =
        new ClusterClient(
            machine, machine.loops().getFirst(), "test", stage.cluster.bootstrap(), 60_000);
    client.loop().execute(() -> client.refresh(List.of(DATA.topic()), _ -> {}));
    for (byte type = 0; type < 2; type++) {
      call(
          nodes().getFirst(),
          new FindCoordinatorRequestData().setKeyType(type).setCoordinatorKeys(List.of("any")));
    }
    pass(2);
  }

  List<SimulatedNode> nodes() {
    return stage.cluster.nodes();
  }

  void pass(int seconds) {
    stage.world.runFor(seconds * SteadyCluster.SECOND);
  }

  static Partition replica(SimulatedNode node, TopicPartition partition) {
    return node.assembly().hosted().partition(partition);
  }

  SimulatedNode leader(TopicPartition partition) {
    return nodes().stream()
        .filter(node -> node.isReady() && replica(node, partition).isLeader())
        .max(Comparator.comparing(node -> replica(node, partition).leaderEpoch()))
        .orElseThrow();
  }

  /// Cuts the node off from the other nodes, but not from clients.
  void isolate(SimulatedNode node) {
    for (SimulatedNode other : others(node)) {
      stage
          .world
          .network()
          .link(stage.cluster.host(node.id()), stage.cluster.host(other.id()))
          .cut();
      stage
          .world
          .network()
          .link(stage.cluster.host(other.id()), stage.cluster.host(node.id()))
          .cut();
    }
  }

  List<SimulatedNode> others(SimulatedNode node) {
    return nodes().stream().filter(other -> other.id() != node.id()).toList();
  }

  void stop(SimulatedNode node) {
    node.stop();
    stage.await("the stop", () -> !node.isUp());
  }

  void start(SimulatedNode node) {
    node.start();
    stage.await("the start", node::isReady);
    pass(3);
  }

  void restart(SimulatedNode node) {
    stop(node);
    start(node);
  }

  /// A client that talks only to this node.
  ClusterClient connect(SimulatedNode node) {
    return new ClusterClient(
        stage.world.node(SimulatedCluster.CLIENTS),
        client.loop(),
        "test",
        List.of(stage.cluster.bootstrap().get(node.id() - 1)),
        60_000);
  }

  ApiMessage call(SimulatedNode node, ApiMessage request) {
    return connect(node).any().call(request, stage::await);
  }

  SimpleRecord record() {
    return new SimpleRecord(stage.world.clock().wallMs(), new byte[1], new byte[10]);
  }

  void produce(@Nullable String transactionalId, MemoryRecords batch) {
    var request =
        Requests.produce(client, DATA, batch)
            .setTransactionalId(transactionalId)
            .setAcks((short) (transactionalId == null ? 1 : -1))
            .setTimeoutMs(5_000);
    Requests.error(call(leader(DATA), request)).maybeThrow();
  }

  void commit(String group, long offset) {
    assertThat(tryCommit(group, offset)).isEqualTo(Errors.NONE);
  }

  Errors tryCommit(String group, long offset) {

    return Requests.error(call(leader(OFFSETS), Requests.commit(client, group, DATA, offset)));
  }

  /// The group's offset, "none", or the name of an error.
  String committed(String group) {
    var request =
        new OffsetFetchRequestData()
            .setGroups(List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(null)));
    var found = ((OffsetFetchResponseData) call(leader(OFFSETS), request)).groups().getFirst();
    if (found.errorCode() != 0) {
      return Errors.forCode(found.errorCode()).name();
    }
    return found.topics().isEmpty()
        ? "none"
        : Long.toString(found.topics().getFirst().partitions().getFirst().committedOffset());
  }

  static InitProducerIdRequestData initRequest(String id) {
    return new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(600_000);
  }

  /// Opens a transaction with one record, and returns the request that commits it.
  EndTxnRequestData beginTransaction(String id) {
    // The first request makes the broker fetch a block of producer ids.
    call(leader(TRANSACTIONS), initRequest(id));
    pass(1);
    var producer = (InitProducerIdResponseData) call(leader(TRANSACTIONS), initRequest(id));
    produce(
        id,
        MemoryRecords.withTransactionalRecords(
            Compression.NONE, producer.producerId(), producer.producerEpoch(), 0, record()));
    return new EndTxnRequestData()
        .setTransactionalId(id)
        .setProducerId(producer.producerId())
        .setProducerEpoch(producer.producerEpoch())
        .setCommitted(true);
  }

  Errors end(SimulatedNode coordinator, EndTxnRequestData request) {
    return Errors.forCode(((EndTxnResponseData) call(coordinator, request)).errorCode());
  }

  /// Empty for an unknown id.
  String transactionState(String id) {
    var response =
        (DescribeTransactionsResponseData)
            call(
                leader(TRANSACTIONS),
                new DescribeTransactionsRequestData().setTransactionalIds(List.of(id)));
    return response.transactionStates().getFirst().transactionState();
  }

  List<HealthReport.Entry> problems(ProblemKind kind) {
    BlockingClient broker = request -> call(leader(DATA), request);
    return broker.read(HealthReport.OPERATION, new Operation.NoParameters()).problems().stream()
        .filter(problem -> problem.kind().equals(kind.id()))
        .toList();
  }
}

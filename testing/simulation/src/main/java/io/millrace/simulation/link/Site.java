package io.millrace.simulation.link;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.Operation;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.World;
import io.millrace.simulation.client.BlockingClient;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.client.transaction.Poll;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// One of several clusters, for setup and scenes. It inspects the nodes to find leaders.
public final class Site implements BlockingClient {

  private static final int TIMEOUT_MS = 15_000;

  public final String name;
  public final SimulatedCluster cluster;
  private final LinkedClusters clusters;
  private final ClusterClient client;
  private int changes;

  Site(String name, SimulatedCluster cluster, LinkedClusters clusters) {
    this.name = name;
    this.cluster = cluster;
    this.clusters = clusters;
    World machine = clusters.world.node(SimulatedCluster.CLIENTS);
    client =
        new ClusterClient(
            machine,
            machine.loops().getFirst(),
            "operator-" + name,
            cluster.bootstrap(),
            2 * TIMEOUT_MS);
  }

  /// Executes a change.
  ///
  /// @throws ApiException the broker's error
  public <Q> void apply(Operation<Q, ?> operation, Q request) {
    clusters.timeline.tell(name, operation.name() + " " + ApiJson.write(request));
    apply(operation, "change-" + ++changes, request);
  }

  /// Creates a topic, and waits for its leaders.
  public void createTopic(String topic, int partitions, Map<String, String> settings) {
    var request =
        AdminRequests.create(topic, partitions, -1, new TreeMap<>(settings))
            .setTimeoutMs(TIMEOUT_MS);
    var result = ((CreateTopicsResponseData) send(request)).topics().find(topic);
    throwIfError(result.errorCode(), result.errorMessage());
    IntStream.range(0, partitions).forEach(index -> leader(new TopicPartition(topic, index)));
  }

  /// Writes one batch of values with `acks=all`, without retries.
  public Errors produce(TopicPartition partition, String... values) {
    long now = clusters.world.clock().wallMs();
    return produce(
        partition,
        MemoryRecords.withRecords(
            Compression.NONE,
            Arrays.stream(values)
                .map(value -> new SimpleRecord(now, Utils.utf8(value)))
                .toArray(SimpleRecord[]::new)));
  }

  public Errors produce(TopicPartition partition, MemoryRecords records) {
    return produce(partition, records, null);
  }

  public Errors produce(
      TopicPartition partition, MemoryRecords records, @Nullable String transactionalId) {
    SimulatedNode leader = leader(partition);
    var request =
        Requests.produce(topicId(partition.topic()), partition.partition(), records)
            .setTransactionalId(transactionalId)
            .setAcks((short) -1)
            .setTimeoutMs(TIMEOUT_MS);

    return Requests.error(send(leader, request));
  }

  /// One fetch from the leader.
  public Poll fetch(TopicPartition partition, long offset, IsolationLevel isolation) {
    return fetch(leader(partition), partition, offset, isolation);
  }

  public Poll fetch(
      SimulatedNode replica, TopicPartition partition, long offset, IsolationLevel isolation) {
    FetchRequestData request = Requests.fetch(client, partition, offset, 8 << 20, 0, isolation);
    request.topics().getFirst().setTopicId(topicId(partition.topic()));
    var response = (FetchResponseData) send(replica, request);
    return new Poll(partition, offset, response.responses().getFirst().partitions().getFirst());
  }

  /// All batches below the high watermark, including markers and aborted records.
  public List<RecordBatch> batches(TopicPartition partition) {
    return fetchAll(partition, IsolationLevel.READ_UNCOMMITTED).stream()
        .flatMap(poll -> poll.all().stream())
        .toList();
  }

  /// The records that a `read_committed` consumer gets.
  public List<Record> records(TopicPartition partition) {
    return fetchAll(partition, IsolationLevel.READ_COMMITTED).stream()
        .flatMap(poll -> poll.committedRecords().stream())
        .toList();
  }

  public List<String> values(TopicPartition partition) {
    return records(partition).stream().map(record -> Utils.utf8(record.value())).toList();
  }

  private List<Poll> fetchAll(TopicPartition partition, IsolationLevel isolation) {
    List<Poll> polls = new ArrayList<>();
    clusters.await(
        partition + " is readable at " + name,
        () -> {
          polls.clear();
          try {
            Poll poll = fetch(partition, leaderReplica(partition).logStartOffset(), isolation);
            while (poll.next() > poll.from()) {
              polls.add(poll);
              poll = fetch(partition, poll.next(), isolation);
            }
            return poll.data().errorCode() == Errors.NONE.code();
          } catch (NetworkException _) {
            return false;
          }
        });
    return polls;
  }

  public Uuid topicId(String topic) {
    return Objects.requireNonNull(cluster.image()).topics().getTopic(topic).id();
  }

  /// Waits until the partition has a leader that serves.
  public SimulatedNode leader(TopicPartition partition) {
    clusters.await(
        "a leader of " + partition + " at " + name, () -> findLeader(partition).isPresent());
    return findLeader(partition).orElseThrow();
  }

  public Partition leaderReplica(TopicPartition partition) {
    return replica(leader(partition), partition).orElseThrow();
  }

  private Optional<SimulatedNode> findLeader(TopicPartition partition) {
    return cluster.nodes().stream()
        .filter(node ->
            node.isReady() && replica(node, partition).filter(Partition::isLeader).isPresent())
        .max(Comparator.comparingInt(node -> replica(node, partition).orElseThrow().leaderEpoch()));
  }

  private static Optional<Partition> replica(SimulatedNode node, TopicPartition partition) {
    return Optional.ofNullable(node.assembly())
        .map(assembly -> assembly.hosted().partition(partition));
  }

  /// Sends a request to a random node that serves.
  @Override
  public ApiMessage send(ApiMessage request) {
    clusters.await(
        "a node of " + name, () -> cluster.nodes().stream().anyMatch(SimulatedNode::isReady));
    List<SimulatedNode> ready = cluster.nodes().stream().filter(SimulatedNode::isReady).toList();
    return send(ready.get(client.random().nextInt(ready.size())), request);
  }

  /// @throws NetworkException if the connection breaks
  public ApiMessage send(SimulatedNode node, ApiMessage request) {

    client.learnBroker(node.id(), node.name(), SimulatedCluster.BROKER_PORT);
    return client.broker(node.id()).call(request, clusters::await);
  }

  private static void throwIfError(short code, @Nullable String message) {
    if (code != Errors.NONE.code()) {
      throw Errors.forCode(code).exception(message);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}

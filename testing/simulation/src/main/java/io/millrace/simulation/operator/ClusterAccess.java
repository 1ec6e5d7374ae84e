package io.millrace.simulation.operator;

import static io.millrace.simulation.program.Step.SECOND;
import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;

import io.millrace.runtime.World;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.client.BlockingClient;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.SignIn;
import io.millrace.simulation.client.transaction.Poll;
import io.millrace.simulation.model.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;

/// A cluster as its operator reaches it: by bootstrap addresses and the Kafka protocol.
public final class ClusterAccess implements BlockingClient {
  private static final int TIMEOUT_MS = 15_000;

  final String name;
  final World machine;
  final List<String> bootstrap;
  final Timeline timeline;
  final LongSupplier nanos;
  private final BiConsumer<String, BooleanSupplier> await;
  private final ClusterClient client;

  /// @param machine of the clients
  /// @param await runs the simulation until a condition holds
  public ClusterAccess(
      String name,
      World machine,
      List<String> bootstrap,
      Timeline timeline,
      LongSupplier nanos,
      BiConsumer<String, BooleanSupplier> await) {
    this.name = name;
    this.machine = machine;
    this.bootstrap = bootstrap;
    this.timeline = timeline;
    this.nanos = nanos;
    this.await = await;
    this.client =
        new ClusterClient(
            machine, machine.loops().getFirst(), "auditor-" + name, bootstrap, TIMEOUT_MS);
  }

  ClusterClient connect(String role) {
    return new ClusterClient(machine, client.loop(), role + "-" + name, bootstrap);
  }

  List<String> signInListeners() {
    return bootstrap.stream().map(it -> it.replaceFirst(":\\d+", ":" + SignIn.PORT)).toList();
  }

  @Override
  public ApiMessage send(ApiMessage request) {
    return client.any().call(request, await);
  }

  /// @param broker an id from [#metadata]
  ApiMessage send(int broker, ApiMessage request) {
    if (!client.knows(broker)) {
      throw Errors.LEADER_NOT_AVAILABLE.exception(name + " lists no broker " + broker);
    }
    return client.broker(broker).call(request, await);
  }

  MetadataResponseData metadata(MetadataRequest.Builder request) {
    var response = (MetadataResponseData) send(request.build().data());
    response.brokers().forEach(it -> client.learnBroker(it.nodeId(), it.host(), it.port()));
    for (var topic : response.topics()) {
      if (topic.errorCode() != Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
        Errors.forCode(topic.errorCode()).maybeThrow();
      }
    }
    return response;
  }

  /// Reads all committed records of a partition.
  ///
  /// @param replica 0 for the leader, otherwise that in-sync follower, if it exists
  ClusterView.Contents fetchAll(
      MetadataResponseTopic topic, MetadataResponsePartition state, int replica) {
    return fetchFrom(ListOffsetsRequest.EARLIEST_TIMESTAMP, topic, state, replica);
  }

  /// @param timestamp selects the first offset, as in ListOffsets
  ClusterView.Contents fetchFrom(
      long timestamp, MetadataResponseTopic topic, MetadataResponsePartition state, int replica) {
    var partition = new TopicPartition(topic.name(), state.partitionIndex());
    var id = new TopicIdPartition(topic.topicId(), partition);
    int leader = state.leaderId();
    List<Integer> followers =
        state.isrNodes().stream().filter(node -> node != leader).sorted().toList();
    int source = replica == 0 || replica > followers.size() ? leader : followers.get(replica - 1);
    long start = listOffset(leader, partition, timestamp);
    if (source != leader) {
      // A deposed leader keeps a trim that timed out, as in Kafka. The model judges that start.
      start = Math.max(start, listOffset(source, partition, ListOffsetsRequest.EARLIEST_TIMESTAMP));
    }
    long deadline = nanos.getAsLong() + 20 * SECOND;
    List<Record> records = new ArrayList<>();
    List<Record> stored = new ArrayList<>();
    long offset = start;
    int waitMs = 0;
    while (nanos.getAsLong() < deadline) {
      Poll poll = fetch(source, id, offset, waitMs, READ_COMMITTED);
      records.addAll(poll.committedRecords());
      addAll(poll, stored);
      // Compaction may have removed the batches before an open transaction or a mirror's cut.
      long stable = poll.data().lastStableOffset();
      boolean inGap = waitMs > 0 && poll.next() == offset && stable < poll.data().highWatermark();
      if (poll.next() >= stable || inGap) {
        long end = poll.next();
        for (long next = end; next < poll.data().highWatermark(); ) {
          Poll unstable = fetch(source, id, next, 1_000, READ_UNCOMMITTED);
          addAll(unstable, stored);
          next = unstable.next() > next ? unstable.next() : Long.MAX_VALUE;
        }
        return ClusterView.Contents.of(
            topic.topicId(), start, end, poll.isAtEnd(), records, stored);
      }
      waitMs = poll.next() == offset ? 100 : 0;
      offset = poll.next();
    }
    throw Errors.REQUEST_TIMED_OUT.exception(
        name + " returns nothing at offset " + offset + " of " + partition);
  }

  private Poll fetch(
      int broker, TopicIdPartition id, long offset, int waitMs, IsolationLevel isolation) {
    var request = Requests.fetch(client, id.topicPartition(), offset, 8 << 20, waitMs, isolation);
    request.topics().getFirst().setTopicId(id.topicId());
    var response = (FetchResponseData) send(broker, request);
    var data = response.responses().getFirst().partitions().getFirst();
    Errors.forCode(data.errorCode()).maybeThrow();
    var poll = new Poll(id.topicPartition(), offset, data);
    poll.isSound(name, false);
    return poll;
  }

  private static void addAll(Poll poll, List<Record> records) {
    poll.all().stream()
        .filter(batch -> !batch.isControlBatch())
        .forEach(batch -> batch.forEach(records::add));
  }

  private long listOffset(int broker, TopicPartition partition, long timestamp) {
    var request =
        Requests.offset(partition, -1, timestamp, READ_COMMITTED)
            .setReplicaId(ListOffsetsRequest.DEBUGGING_REPLICA_ID);
    var response = (ListOffsetsResponseData) send(broker, request);
    Requests.error(response).maybeThrow();
    return response.topics().getFirst().partitions().getFirst().offset();
  }
}

package io.millrace.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.runtime.EventLoop;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord.BrokerEndpoint;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BrokerClientTest {
  private static final long SECOND = 1_000_000_000;
  private static final int PORT = 9092;
  private static final int TIMEOUT_MS = 2_000;
  private static final Uuid ORDERS_ID = new Uuid(1, 1);
  private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
  private static final TopicPartition ORDERS_1 = new TopicPartition("orders", 1);

  private final List<Throwable> faults = new ArrayList<>();
  private final VirtualWorld world =
      VirtualWorld.builder(1).faultHandler((_, thrown) -> faults.add(thrown)).build();
  private final VirtualNode node = world.node("client");
  private final EventLoop loop = node.dedicatedLoop("caller");
  private final Map<Integer, List<AnsweringPeer>> accepted = new TreeMap<>();
  private MetadataImage image = MetadataImage.EMPTY;
  private final BrokerClient client = newClient();

  @BeforeEach
  void startTwoBrokersThatLeadOnePartitionEach() throws IOException {
    replay(new TopicRecord().setName("orders").setTopicId(ORDERS_ID));
    for (int id = 1; id <= 2; id++) {
      List<AnsweringPeer> connections = accepted.computeIfAbsent(id, _ -> new ArrayList<>());
      world
          .node("n" + id)
          .network()
          .listen(
              "",
              PORT,
              () -> {
                connections.add(new AnsweringPeer(ApiKeys.LIST_OFFSETS, ApiKeys.PRODUCE));
                return connections.getLast();
              });
      var broker = new RegisterBrokerRecord().setBrokerId(id);
      broker.endPoints().add(new BrokerEndpoint().setName("NODES").setHost("n" + id).setPort(PORT));
      replay(broker);
      lead(ORDERS_ID, id - 1, id);
    }
  }

  @Test
  void eachLeaderIsAskedForItsPartitionsAndTheResultArrivesOnTheCallersLoop() {
    var listed = latest(client, ORDERS_0, ORDERS_1);
    var onLoop = listed.thenApply(_ -> loop.inLoop());
    respond(1, offset(ORDERS_0, Errors.NONE, 7));
    assertThat(listed).isNotDone();
    respond(2, offset(ORDERS_1, Errors.NONE, 0));

    assertThat(ListedOffset.requireAll(listed.resultNow()))
        .isEqualTo(Map.of(ORDERS_0, 7L, ORDERS_1, 0L));
    assertThat(onLoop).isCompletedWithValue(true);
  }

  @Test
  void aSilentOrMissingLeaderFailsOnlyItsOwnPartitions() {
    var missing = new TopicPartition("missing", 0);
    var listed = latest(client, ORDERS_0, ORDERS_1, missing);
    respond(1, offset(ORDERS_0, Errors.NONE, 7));
    world.runFor(3 * SECOND);

    Map<TopicPartition, ListedOffset> results = listed.resultNow();
    assertThat(results.get(ORDERS_0).orThrow()).isEqualTo(7);
    assertThat(kind(results.get(ORDERS_1).failure())).isEqualTo(PeerFailure.Kind.TIMED_OUT);
    assertThat(kind(results.get(missing).failure())).isEqualTo(PeerFailure.Kind.UNREACHABLE);
    assertThat(Errors.forException(results.get(missing).failure()))
        .isEqualTo(Errors.NETWORK_EXCEPTION);
  }

  @Test
  void anUnknownOrOmittedOffsetIsNotTakenForZero() {
    var listed = latest(client, ORDERS_0, ORDERS_1);
    respond(1, offset(ORDERS_0, Errors.NONE, -1));
    respond(2, new ListOffsetsResponseData());

    assertThatThrownBy(() -> ListedOffset.requireAll(listed.resultNow()))
        .isInstanceOf(OffsetNotAvailableException.class);
    assertThatThrownBy(listed.resultNow().get(ORDERS_1)::orThrow)
        .isInstanceOf(LeaderNotAvailableException.class);
  }

  @Test
  void aRetryFollowsTheLeader() {
    var result =
        client.retry(5_000, () -> latest(client, ORDERS_0).thenApply(ListedOffset::requireAll));
    world.runFor(SECOND / 10);
    lead(ORDERS_ID, 0, 2);
    respond(1, offset(ORDERS_0, Errors.NOT_LEADER_OR_FOLLOWER, -1));
    respond(2, offset(ORDERS_0, Errors.NONE, 9));

    assertThat(result).isCompletedWithValue(Map.of(ORDERS_0, 9L));
  }

  @Test
  void retriesEndAtTheDeadlineWithTheLastError() {
    var result = client.retry(5_000, () -> client.send(3, new ListOffsetsRequestData()));
    world.runFor(4 * SECOND);
    assertThat(result).isNotDone();
    world.runFor(2 * SECOND);

    assertThat(result.exceptionNow()).hasMessageStartingWith("broker 3 did not respond");
  }

  @Test
  void aPermanentErrorIsNotRetried() {
    var result =
        client.retry(5_000, () -> latest(client, ORDERS_0).thenApply(ListedOffset::requireAll));
    respond(1, offset(ORDERS_0, Errors.TOPIC_AUTHORIZATION_FAILED, -1));

    assertThat(result.exceptionNow()).isInstanceOf(TopicAuthorizationException.class);
  }

  @Test
  void aPendingRequestDoesNotDelayAnotherClient() {
    var slow = latest(client, ORDERS_0);
    world.runFor(SECOND / 10);
    var quick = latest(newClient(), ORDERS_0);
    respond(1, offset(ORDERS_0, Errors.NONE, 7));

    assertThat(quick).isCompleted();
    assertThat(slow).isNotDone();
  }

  @Test
  void aWriteDoesNotReachAnotherTopicOfTheSameName() {
    var deleted = new TopicIdPartition(new Uuid(2, 2), ORDERS_0);
    var written = client.produce(deleted, MemoryRecords.EMPTY, TIMEOUT_MS);
    world.runFor(SECOND);

    assertThat(kind(written.exceptionNow())).isEqualTo(PeerFailure.Kind.UNREACHABLE);
    assertThat(accepted.get(1)).isEmpty();
  }

  @Test
  void aBrokerOfAnotherClusterGetsANewConnectionAfterADisconnect() {
    var remote = new Node(-1, "n1", PORT);
    var request = PeerRequest.of(new ListOffsetsRequestData());
    var reader = ResponseReader.copying(ApiKeys.LIST_OFFSETS);
    var first = client.send(remote, request, TIMEOUT_MS, reader);
    world.runFor(SECOND / 10);
    client.disconnect(remote);
    var second = client.send(remote, request, TIMEOUT_MS, reader);
    respond(1, offset(ORDERS_0, Errors.NONE, 7));

    assertThat(kind(first.exceptionNow())).isEqualTo(PeerFailure.Kind.CLOSED);
    assertThat(ListedOffset.parse(second.resultNow()).get(ORDERS_0).offset()).isEqualTo(7);
  }

  @Test
  void closingFailsPendingAndLaterRequests() {
    var pending = client.send(1, new ListOffsetsRequestData());
    world.runFor(SECOND / 10);
    client.close();
    var later = client.send(1, new ListOffsetsRequestData());
    world.runFor(SECOND / 10);

    assertThat(pending).isCompletedExceptionally();
    assertThat(later).isCompletedExceptionally();
    assertThat(accepted.get(1)).hasSize(1);
  }

  @Test
  void anExceptionInACallbackReachesTheFaultHandler() {
    var bug = new IllegalStateException("bug");
    client.onComplete(
        client.send(3, new ListOffsetsRequestData()),
        _ -> {},
        _ -> {
          throw bug;
        });
    world.runFor(SECOND);

    assertThat(faults).containsExactly(bug);
  }

  @Test
  void aGroupsCoordinatorLeadsItsPartitionOfTheOffsetsTopic() {
    assertThat(Leaders.coordinator(image, "a")).isEqualTo(Leaders.NONE);
    var offsets = new Uuid(3, 3);
    replay(new TopicRecord().setName(Topic.GROUP_METADATA_TOPIC_NAME).setTopicId(offsets));
    lead(offsets, 0, 2);
    lead(offsets, 1, 1);

    assertThat(Leaders.coordinators(image)).isEqualTo(Map.of(0, 2, 1, 1));
    assertThat(Leaders.coordinator(image, "a")).isEqualTo(1);
    assertThat(Leaders.coordinator(image, "b")).isEqualTo(2);
  }

  private BrokerClient newClient() {
    return new BrokerClient(new Peers(node, "NODES"), "test", () -> image, loop, TIMEOUT_MS);
  }

  private static CompletableFuture<Map<TopicPartition, ListedOffset>> latest(
      BrokerClient client, TopicPartition... partitions) {
    return client.listOffsets(
        List.of(partitions), ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED);
  }

  /// Responds to the first request on the broker's newest connection.
  private void respond(int broker, ApiMessage response) {
    world.runFor(SECOND / 4);
    AnsweringPeer peer = accepted.get(broker).getLast();
    peer.answer(peer.asked.removeFirst(), response);
    world.runFor(SECOND / 10);
  }

  private static ApiMessage offset(TopicPartition partition, Errors error, long offset) {
    return new ListOffsetsResponseData()
        .setTopics(
            List.of(
                ListOffsetsResponse.singletonListOffsetsTopicResponse(
                    partition, error, -1, offset, 0)));
  }

  private static PeerFailure.Kind kind(Throwable failure) {
    return ((NoResponseException) failure).failure().kind();
  }

  private void lead(Uuid topic, int partition, int leader) {
    replay(
        new PartitionRecord()
            .setTopicId(topic)
            .setPartitionId(partition)
            .setReplicas(List.of(leader))
            .setIsr(List.of(leader))
            .setDirectories(List.of(DirectoryId.UNASSIGNED))
            .setLeader(leader)
            .setLeaderEpoch(0)
            .setPartitionEpoch(0));
  }

  private void replay(ApiMessage record) {
    MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
    delta.replay(record);
    image = delta.apply(new MetadataProvenance(image.offset() + 1, 1, 1, true));
  }
}

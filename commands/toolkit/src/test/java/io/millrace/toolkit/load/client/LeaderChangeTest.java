package io.millrace.toolkit.load.client;

import static org.apache.kafka.common.protocol.ApiKeys.API_VERSIONS;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.METADATA;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FOR_LEADER_EPOCH;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.toolkit.load.client.ScriptedBroker.Call;
import io.millrace.toolkit.load.wire.Batches;
import io.millrace.toolkit.load.wire.Keys;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The clients of one partition, which broker 1 leads in epoch 5. Unless a test says otherwise,
/// every back-off lasts an hour, so a request that arrives has waited for none.
class LeaderChangeTest {
  private static final String TOPIC = "topic";
  private static final Uuid TOPIC_ID = new Uuid(1, 2);
  private static final long HOUR_MS = Duration.ofHours(1).toMillis();

  private final ScriptedBroker first = new ScriptedBroker(1);
  private final ScriptedBroker second = new ScriptedBroker(2);
  private LoadLoop loop;

  @AfterEach
  void close() throws IOException {
    if (loop != null) {
      loop.close();
    }
    first.close();
    second.close();
  }

  @Test
  void aProducerRetriesAtOnceAtTheHintedEndpoint() throws Exception {
    start(1, 0, HOUR_MS);
    first.next(METADATA).respond(metadata(first, 5, first));
    send(1);

    first.next(PRODUCE).respond(notLeader(second, 6));
    second.next(PRODUCE).respond(produced(Errors.NONE));

    await(loop.producers::isDone);
    assertThat(loop.call(() -> List.of(loop.tally.acknowledged, loop.tally.retries)))
        .containsExactly(1L, 1L);
  }

  @Test
  void aHintWithoutANewerEpochLeavesTheBackoffWhichNewerMetadataEnds() throws Exception {
    start(1, 0, HOUR_MS);
    first.next(METADATA).respond(metadata(first, 5, first, second));
    send(1);

    first.next(PRODUCE).respond(notLeader(second, 5));
    await(() -> !loop.lastProblem().isEmpty());
    assertThat(loop.call(() -> loop.tally.retries)).isZero();
    assertThat(leaderId()).isEqualTo(1);

    second.next(METADATA).respond(metadata(first, 6, first, second));
    first.next(PRODUCE).respond(produced(Errors.NONE));
    await(loop.producers::isDone);
  }

  @Test
  void aRetryAtTheSameLeaderFollowsItsBackoff() throws Exception {
    start(1, 0, 1);
    first.next(METADATA).respond(metadata(first, 5, first));
    send(1);

    first.next(PRODUCE).respond(produced(Errors.NOT_ENOUGH_REPLICAS));
    first.next(PRODUCE).respond(produced(Errors.NONE));

    await(loop.producers::isDone);
  }

  @Test
  void olderMetadataDoesNotUndoAHint() throws Exception {
    start(1, 0, HOUR_MS);
    first.next(METADATA).respond(metadata(first, 5, first));
    send(1);
    first.next(PRODUCE).respond(notLeader(second, 6));

    try (var third = new ScriptedBroker(3)) {
      second.next(METADATA).respond(metadata(first, 5, first, second, third));
      await(() -> loop.leaders.brokers().size() == 3);
    }

    assertThat(leaderId()).isEqualTo(2);
  }

  @Test
  void aBatchInFlightToADeadLeaderGoesToItsSuccessorAtOnce() throws Exception {
    start(1, 0, HOUR_MS);
    first.next(METADATA).respond(metadata(first, 5, first, second));
    send(1);

    first.next(PRODUCE).socket().close();
    await(() -> !loop.lastProblem().isEmpty());
    second.next(METADATA).respond(metadata(second, 6, second));

    second.next(PRODUCE).respond(produced(Errors.NONE));
    await(loop.producers::isDone);
  }

  @Test
  void producersConnectToANewLeaderIndependently() throws Exception {
    int producers = 20;
    second.holdsHandshakes = true;
    start(producers, 0, HOUR_MS);
    first.next(METADATA).respond(metadata(first, 5, first));
    send(producers);

    for (int i = 0; i < producers; i++) {
      first.next(PRODUCE).respond(notLeader(second, 6));
    }

    // One more connection asks for metadata.
    for (int i = 0; i <= producers; i++) {
      second.next(API_VERSIONS);
    }
  }

  @Test
  void aConsumerSendsItsLeaderEpochAndFollowsHintsAtOnce() throws Exception {
    start(1, 1, HOUR_MS);

    first.next(FETCH).respond(fenced(first, 5));
    Call again = first.next(FETCH);
    again.respond(fenced(second, 6));

    second.next(OFFSET_FOR_LEADER_EPOCH).respond(validated(Errors.NONE));

    assertThat(leaderEpoch(again)).isEqualTo(5);
    assertThat(leaderEpoch(second.next(FETCH))).isEqualTo(6);
  }

  @Test
  void aConsumerRepeatsAValidationThatPrecededTheLeadersMetadata() throws Exception {
    start(1, 1, 1);
    first.next(FETCH).respond(fenced(first, 5));
    first.next(FETCH).respond(fenced(second, 6));

    second.next(OFFSET_FOR_LEADER_EPOCH).respond(validated(Errors.UNKNOWN_LEADER_EPOCH));
    second.next(OFFSET_FOR_LEADER_EPOCH).respond(validated(Errors.NONE));

    assertThat(leaderEpoch(second.next(FETCH))).isEqualTo(6);
  }

  @Test
  void backoffsHaveKafkasDefaults() {
    var backoffs = new Backoffs(new AdminClientConfig(Map.of("bootstrap.servers", "unused:1")));

    assertThat(backoffs.retryNanos(0) / 1e6).isBetween(80.0, 120.0);
    assertThat(backoffs.retryNanos(1) / 1e6).isBetween(160.0, 240.0);
    assertThat(backoffs.reconnectNanos(0) / 1e6).isBetween(40.0, 60.0);
    assertThat(backoffs.reconnectNanos(99) / 1e6).isBetween(799.0, 1_000.0);
  }

  private void start(int producers, int consumers, long backoffMs) throws IOException {
    var shape = new LoadShape(producers, consumers, 1, 100);
    var partition = new TopicPartitionInfo(0, first.node, List.of(), List.of());
    loop =
        new LoadLoop(
            Map.of(
                "bootstrap.servers", first.node.host() + ":" + first.node.port(),
                "retry.backoff.ms", backoffMs,
                "retry.backoff.max.ms", backoffMs,
                "reconnect.backoff.ms", backoffMs,
                "reconnect.backoff.max.ms", backoffMs),
            shape,
            ProducerMode.IDEMPOTENT,
            new Batches(shape.batch(), new Keys(0, 1)),
            new TopicDescription(TOPIC, false, List.of(partition), Set.of(), TOPIC_ID),
            0,
            1);
  }

  /// Each of the first producers sends one record.
  private void send(int records) {
    await(() -> loop.unready() == 0 && loop.leaders.of(0).epoch() == 5);
    loop.execute(() ->
        loop.producers.start(
            Schedule.limited(Double.POSITIVE_INFINITY, records, Duration.ofHours(1))));
  }

  private void await(BooleanSupplier condition) {
    assertThat(loop.await(condition, Duration.ofSeconds(30))).isTrue();
  }

  private int leaderId() {
    return loop.call(() -> loop.leaders.of(0).broker().node.id());
  }

  private static int leaderEpoch(Call fetch) {
    var request = (FetchRequestData) fetch.body();
    return request.topics().getFirst().partitions().getFirst().currentLeaderEpoch();
  }

  private static MetadataResponseData metadata(
      ScriptedBroker leader, int epoch, ScriptedBroker... brokers) {
    var response = new MetadataResponseData();
    for (ScriptedBroker broker : brokers) {
      Node node = broker.node;
      var listed = new MetadataResponseData.MetadataResponseBroker();
      response.brokers().add(listed.setNodeId(node.id()).setHost(node.host()).setPort(node.port()));
    }
    var partition = new MetadataResponseData.MetadataResponsePartition();
    partition.setLeaderId(leader.node.id()).setLeaderEpoch(epoch);
    var topic = new MetadataResponseData.MetadataResponseTopic().setName(TOPIC);
    response.topics().add(topic.setPartitions(List.of(partition)));
    return response;
  }

  private static ProduceResponseData produced(Errors error) {
    var partition = new ProduceResponseData.PartitionProduceResponse().setErrorCode(error.code());
    var topic = new ProduceResponseData.TopicProduceResponse().setTopicId(TOPIC_ID);
    var response = new ProduceResponseData();
    response.responses().add(topic.setPartitionResponses(List.of(partition)));
    return response;
  }

  private static ProduceResponseData notLeader(ScriptedBroker leader, int epoch) {
    Node node = leader.node;
    ProduceResponseData response = produced(Errors.NOT_LEADER_OR_FOLLOWER);
    var partition = response.responses().iterator().next().partitionResponses().getFirst();
    partition.currentLeader().setLeaderId(node.id()).setLeaderEpoch(epoch);
    var endpoint = new ProduceResponseData.NodeEndpoint().setNodeId(node.id());
    response.nodeEndpoints().add(endpoint.setHost(node.host()).setPort(node.port()));
    return response;
  }

  private static OffsetForLeaderEpochResponseData validated(Errors error) {
    var partition = new OffsetForLeaderEpochResponseData.EpochEndOffset();
    var topic = new OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult().setTopic(TOPIC);
    var response = new OffsetForLeaderEpochResponseData();
    response.topics().add(topic.setPartitions(List.of(partition.setErrorCode(error.code()))));
    return response;
  }

  private static FetchResponseData fenced(ScriptedBroker leader, int epoch) {
    Node node = leader.node;
    var partition = new FetchResponseData.PartitionData().setRecords(MemoryRecords.EMPTY);
    partition.setErrorCode(Errors.FENCED_LEADER_EPOCH.code());
    partition.currentLeader().setLeaderId(node.id()).setLeaderEpoch(epoch);
    var topic = new FetchResponseData.FetchableTopicResponse().setTopicId(TOPIC_ID);
    var response = new FetchResponseData();
    response.responses().add(topic.setPartitions(List.of(partition)));
    var endpoint = new FetchResponseData.NodeEndpoint().setNodeId(node.id());
    response.nodeEndpoints().add(endpoint.setHost(node.host()).setPort(node.port()));
    return response;
  }
}

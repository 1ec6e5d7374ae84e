package io.millrace.acceptance.wire;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What ends the wait of a fetch. A response with a record that was written after the request shows
/// that the request has waited. No wait expires during a test.
class WaitingRequestsTest {
  private static final int WAIT_MS = 300_000;
  private static final int BYTES = 1 << 20;

  @RegisterExtension
  static final Broker broker =
      Broker.judged()
          .with("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
          .with("allow.everyone.if.no.acl.found", "true");

  private static Uuid forbidden;

  private record Partition(Uuid topic, int index) {}

  enum Refusal {
    TOPIC_AUTHORIZATION_FAILED,
    UNKNOWN_TOPIC_ID,
    UNKNOWN_TOPIC_OR_PARTITION;

    Errors error() {
      return Errors.valueOf(name());
    }
  }

  private final String topic = broker.clients().topic("idle", 1);
  private final Partition idle = new Partition(broker.clients().describe(topic).topicId(), 0);
  @AutoClose private final Connection connection = new Connection(broker);

  WaitingRequestsTest() throws IOException {}

  @BeforeAll
  static void forbidATopic() {
    String name = broker.clients().topic("forbidden", 1);
    forbidden = broker.clients().describe(name).topicId();
    var denial =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL),
            new AccessControlEntry("User:*", "*", AclOperation.READ, AclPermissionType.DENY));
    get(broker.clients().admin().createAcls(List.of(denial)).all());
    Await.untilTrue(
        "the denial applies",
        () -> !get(broker.clients().admin().describeAcls(denial.toFilter()).values()).isEmpty());
  }

  private Partition refused(Refusal refusal) {
    return switch (refusal) {
      case TOPIC_AUTHORIZATION_FAILED -> new Partition(forbidden, 0);
      case UNKNOWN_TOPIC_ID -> new Partition(Uuid.randomUuid(), 0);
      case UNKNOWN_TOPIC_OR_PARTITION -> new Partition(idle.topic, 7);
    };
  }

  @ParameterizedTest
  @EnumSource
  void aFetchWaitsForItsOtherPartitions(Refusal refusal) throws IOException {
    var request = fetch(FetchMetadata.LEGACY, WAIT_MS, 0, refused(refusal), idle);

    assertHasRecordsAnd(refusal, (FetchResponse) askAndWrite(request));
  }

  @ParameterizedTest
  @EnumSource
  void anIncrementalFetchWaitsForThePartitionsOfItsSession(Refusal refusal) throws IOException {
    var first = (FetchResponse) ask(fetch(FetchMetadata.INITIAL, 0, 0, refused(refusal), idle));
    assertThat(first.sessionId()).isPositive();
    ask(fetch(new FetchMetadata(first.sessionId(), 1), 0, 0));

    var request = fetch(new FetchMetadata(first.sessionId(), 2), WAIT_MS, 0);

    assertHasRecordsAnd(refusal, (FetchResponse) askAndWrite(request));
  }

  @ParameterizedTest
  @EnumSource
  void aFetchWithOnlyRefusedPartitionsDoesNotWait(Refusal refusal) throws IOException {
    var first = (FetchResponse) ask(fetch(FetchMetadata.INITIAL, WAIT_MS, 0, refused(refusal)));
    assertThat(first.errorCounts()).containsKey(refusal.error());

    var next = fetch(new FetchMetadata(first.sessionId(), 1), WAIT_MS, 0);
    assertThat(ask(next).errorCounts()).containsKey(refusal.error());
    if (isSupportedInShareFetch(refusal)) {
      assertThat(ask(shareFetch(refused(refusal))).errorCounts()).containsKey(refusal.error());
    }
  }

  @Test
  void anErrorOfAReadEndsTheWait() throws IOException {
    String written = broker.clients().topic("written", 1);
    write(written);
    var other = new Partition(broker.clients().describe(written).topicId(), 0);

    var response = ask(fetch(FetchMetadata.LEGACY, WAIT_MS, 1, other, idle));

    assertThat(response.errorCounts()).containsKey(Errors.OFFSET_OUT_OF_RANGE);
  }

  @ParameterizedTest
  @EnumSource
  void aShareFetchWaitsForItsOtherPartitions(Refusal refusal) throws IOException {
    assumeTrue(isSupportedInShareFetch(refusal));
    var start = Map.of(new TopicPartition(topic, 0), 0L);
    Await.untilAsserted(
        "the group starts at offset 0",
        () -> get(broker.clients().admin().alterShareGroupOffsets(topic, start).all()));

    var response = (ShareFetchResponse) askAndWrite(shareFetch(refused(refusal), idle));

    assertThat(response.errorCounts()).containsKey(refusal.error());
    assertThat(response.data().responses().find(idle.topic).partitions())
        .anyMatch(it -> !it.acquiredRecords().isEmpty());
  }

  @Test
  void aClientThatShutsDownItsOutputGetsAllItsResponses() throws IOException {
    AbstractRequest request = fetch(FetchMetadata.LEGACY, WAIT_MS, 0, idle);
    connection.send(request, 1);
    connection.send(request, 2);
    connection.shutdownOutput();
    write(topic);

    for (int id : List.of(1, 2)) {
      assertHasRecords((FetchResponse) connection.receive(ApiKeys.FETCH, request.version(), id));
    }
    assertThat(connection.isClosedByTheBroker()).isTrue();
  }

  /// Kafka fails the whole request with UNKNOWN_SERVER_ERROR for an unknown topic id.
  private static boolean isSupportedInShareFetch(Refusal refusal) {
    return refusal != Refusal.UNKNOWN_TOPIC_ID || Suite.judged() != Suite.Judged.KAFKA;
  }

  private static void assertHasRecordsAnd(Refusal refusal, FetchResponse response) {
    assertThat(response.errorCounts()).containsKey(refusal.error());
    assertHasRecords(response);
  }

  private static void assertHasRecords(FetchResponse response) {
    assertThat(response.data().responses())
        .flatMap(FetchResponseData.FetchableTopicResponse::partitions)
        .anyMatch(it -> FetchResponse.recordsSize(it) > 0);
  }

  private AbstractResponse ask(AbstractRequest request) throws IOException {
    connection.send(request, 1);
    return connection.receive(request.apiKey(), request.version(), 1);
  }

  private AbstractResponse askAndWrite(AbstractRequest request) throws IOException {
    connection.send(request, 1);
    write(topic);
    return connection.receive(request.apiKey(), request.version(), 1);
  }

  private static void write(String topic) {
    broker.clients().produce(1, _ -> new ProducerRecord<>(topic, "value"));
  }

  private static AbstractRequest fetch(
      FetchMetadata session, int waitMs, long offset, Partition... partitions) {
    var data =
        new FetchRequestData()
            .setSessionId(session.sessionId())
            .setSessionEpoch(session.epoch())
            .setMaxWaitMs(waitMs)
            .setMinBytes(1);
    for (Partition partition : partitions) {
      var fetched =
          new FetchRequestData.FetchPartition()
              .setPartition(partition.index)
              .setFetchOffset(offset)
              .setPartitionMaxBytes(BYTES);
      data.topics()
          .add(
              new FetchRequestData.FetchTopic()
                  .setTopicId(partition.topic)
                  .setPartitions(List.of(fetched)));
    }
    return new FetchRequest(data, ApiKeys.FETCH.latestVersion());
  }

  private AbstractRequest shareFetch(Partition... partitions) {
    Map<Uuid, ShareFetchRequestData.FetchTopic> topics = new LinkedHashMap<>();
    for (Partition partition : partitions) {
      topics
          .computeIfAbsent(
              partition.topic, id -> new ShareFetchRequestData.FetchTopic().setTopicId(id))
          .partitions()
          .add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(partition.index));
    }
    var data =
        new ShareFetchRequestData()
            .setGroupId(topic)
            .setMemberId(Uuid.randomUuid().toString())
            .setMaxWaitMs(WAIT_MS)
            .setMinBytes(1)
            .setMaxRecords(10)
            .setBatchSize(10);
    data.topics().addAll(topics.values());
    return new ShareFetchRequest(data, ApiKeys.SHARE_FETCH.latestVersion());
  }
}

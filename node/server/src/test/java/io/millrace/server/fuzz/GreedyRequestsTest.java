package io.millrace.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.fuzz.FuzzClient.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Requests that are well formed and ask for more than a node should do: each is refused, or
/// answered, within a moment. The time limit is for those that would take minutes.
@Timeout(60)
class GreedyRequestsTest {

  private static final int MANY = 20_000;

  @TempDir static Path dir;
  private static FuzzedNode node;

  @BeforeAll
  static void start() throws Exception {
    node = new FuzzedNode(dir, 1);
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  @AfterEach
  void nothingHasFailed() {
    assertThat(node.faults).isEmpty();
    assertThat(node.handlerFaults()).isZero();
  }

  private static <R> R ask(ApiKeys api, ApiMessage body, Class<R> answer) throws IOException {
    try (FuzzClient client = new FuzzClient(node.port())) {
      return answer.cast(client.ask(api, body));
    }
  }

  private static Errors error(int code) {
    return Errors.forCode((short) code);
  }

  /// In version 1, whose topics are the smallest and which has no error for the whole request.
  @Test
  void aMillionTopicsCostTheConnection() throws IOException {
    int topics = 1_000_000;
    ByteBuffer request = ByteBuffer.allocate(14 + 3 * topics);
    request.putShort(ApiKeys.METADATA.id).putShort((short) 1).putInt(1).putShort((short) -1);
    request.putInt(topics);
    while (request.remaining() >= 3) {
      request.putShort((short) 1).put((byte) 'a');
    }
    try (FuzzClient client = new FuzzClient(node.port())) {
      assertThat(client.send(request.array(), 30_000)).isEqualTo(Outcome.CLOSED);
    }
  }

  @Test
  void aRefusalIsToldWhereTheApiHasAPlaceForIt() throws IOException {
    var topics = new DescribableLogDirTopicCollection(2 * MANY);
    for (int i = 0; i < MANY; i++) {
      topics.add(new DescribableLogDirTopic().setTopic("same"));
    }
    var answer =
        ask(
            ApiKeys.DESCRIBE_LOG_DIRS,
            new DescribeLogDirsRequestData().setTopics(topics),
            DescribeLogDirsResponseData.class);
    assertThat(error(answer.errorCode())).isEqualTo(Errors.INVALID_REQUEST);
  }

  /// The answers are only counted: Kafka's classes, which this test would decode them with, have
  /// topics without a name in one place of a hash table.
  @Test
  void topicsOfUnknownIdsAreAnsweredAtOnce() throws IOException {
    List<Uuid> ids = IntStream.range(0, MANY).mapToObj(n -> new Uuid(7, n)).toList();
    assertThat(
            send(
                ApiKeys.METADATA,
                new MetadataRequestData()
                    .setTopics(
                        ids.stream()
                            .map(id -> new MetadataRequestTopic().setTopicId(id))
                            .toList())))
        .isEqualTo(Outcome.ANSWERED);
    assertThat(
            send(
                ApiKeys.DELETE_TOPICS,
                new DeleteTopicsRequestData()
                    .setTimeoutMs(30_000)
                    .setTopics(
                        ids.stream().map(id -> new DeleteTopicState().setTopicId(id)).toList())))
        .isEqualTo(Outcome.ANSWERED);
  }

  private static Outcome send(ApiKeys api, ApiMessage body) throws IOException {
    short version = api.latestVersion(false);
    RequestHeader header = new RequestHeader(api, version, "greedy", 1);
    ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), body, version);
    try (FuzzClient client = new FuzzClient(node.port())) {
      return client.send(Arrays.copyOf(bytes.array(), bytes.limit()), 30_000);
    }
  }

  @Test
  void billionsOfPartitionsAreNotCreated() throws IOException {
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(30_000);
    for (String name : List.of("one", "other")) {
      request
          .topics()
          .add(
              new CreatableTopic()
                  .setName(name)
                  .setNumPartitions(Integer.MAX_VALUE)
                  .setReplicationFactor((short) 1));
    }
    var created = ask(ApiKeys.CREATE_TOPICS, request, CreateTopicsResponseData.class);
    assertThat(created.topics())
        .allSatisfy(
            topic -> assertThat(error(topic.errorCode())).isEqualTo(Errors.POLICY_VIOLATION));

    CreatePartitionsRequestData growth = new CreatePartitionsRequestData().setTimeoutMs(30_000);
    growth
        .topics()
        .add(
            new CreatePartitionsTopic()
                .setName("any")
                .setCount(2_000_000_000)
                .setAssignments(null));
    var grown = ask(ApiKeys.CREATE_PARTITIONS, growth, CreatePartitionsResponseData.class);
    assertThat(error(grown.results().getFirst().errorCode())).isEqualTo(Errors.INVALID_PARTITIONS);
  }

  @Test
  void patternsThatAreTooLargeAreNotCompiled() throws IOException {
    var listed =
        ask(
            ApiKeys.LIST_TRANSACTIONS,
            new ListTransactionsRequestData()
                .setTransactionalIdPattern("(".repeat(16_000) + ")".repeat(16_000)),
            ListTransactionsResponseData.class);
    assertThat(error(listed.errorCode())).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
    var joined =
        ask(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            new ConsumerGroupHeartbeatRequestData()
                .setGroupId("greedy")
                .setMemberId(new Uuid(1, 1).toString())
                .setRebalanceTimeoutMs(1_000)
                .setTopicPartitions(List.of())
                .setSubscribedTopicRegex("((a{1000}){1000}){1000}"),
            ConsumerGroupHeartbeatResponseData.class);
    assertThat(error(joined.errorCode())).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
  }

  @Test
  void whatIsNamedManyTimesIsDescribedOnce() throws IOException {
    DescribeConfigsResource broker =
        new DescribeConfigsResource()
            .setResourceType(ConfigResource.Type.BROKER.id())
            .setResourceName("1")
            .setConfigurationKeys(null);
    var answer =
        ask(
            ApiKeys.DESCRIBE_CONFIGS,
            new DescribeConfigsRequestData()
                .setResources(Collections.nCopies(MANY, broker))
                .setIncludeDocumentation(true),
            DescribeConfigsResponseData.class);
    assertThat(answer.results()).hasSize(1);
  }

  @Test
  void manyTopicsAreDescribedPageByPage() throws IOException {
    var answer =
        ask(
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
            new DescribeTopicPartitionsRequestData()
                .setTopics(
                    IntStream.range(0, MANY)
                        .mapToObj(n -> new TopicRequest().setName("t%05d".formatted(n)))
                        .toList()),
            DescribeTopicPartitionsResponseData.class);
    assertThat(answer.topics()).hasSize(2_000);
    assertThat(answer.nextCursor().topicName()).isEqualTo("t02000");
  }
}

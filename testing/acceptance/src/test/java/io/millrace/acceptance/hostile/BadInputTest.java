package io.millrace.acceptance.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.wire.Connection;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Single requests that ask a node for far more than their size. Each is refused by name, and the
/// node is well afterwards. Kafka's broker is not asked: it tries what they claim.
@OnlyMillrace
class BadInputTest {
  private static final NodeProcess NODE = LittleMemory.node("", "");
  private static final Map<String, MemoryRecords> BATCHES = OverstatedBatches.all();
  private static final short PRODUCE_WITH_NAMES = 12;
  private static final long LONG_AGO_MS = 1_600_000_000_000L;

  @BeforeEach
  void start() {
    // A test that ended the node has failed already.
    if (!NODE.isAlive()) {
      NODE.serve();
    }
  }

  @AfterEach
  void isWell() {
    LittleMemory.mustBeWell(NODE);
  }

  @AfterAll
  static void end() {
    NODE.close();
  }

  static Stream<String> batches() {
    return BATCHES.keySet().stream();
  }

  @ParameterizedTest
  @MethodSource("batches")
  void aBatchThatOverstatesItselfIsRefused(String name) throws IOException {
    for (Map<String, String> configs :
        List.of(
            Map.of("cleanup.policy", "delete"),
            Map.of("cleanup.policy", "compact"),
            Map.of("compression.type", codecOtherThan(name)))) {
      String topic = NODE.clients().topic("checked", 1, configs);
      assertThat(produce(topic, batch(name))).isIn(Errors.INVALID_RECORD, Errors.CORRUPT_MESSAGE);
      assertThat(end(topic)).isZero();
      assertThat(searchByTime(topic)).isEqualTo(Errors.NONE);
    }
  }

  private static String codecOtherThan(String name) {
    return name.startsWith("gzip") ? "lz4" : "gzip";
  }

  @Test
  void aPatternOfManyParenthesesIsRefused() throws IOException {
    String pattern = "(".repeat(16_000) + "a" + ")".repeat(16_000);
    ListTransactionsRequest request =
        new ListTransactionsRequest.Builder(
                new ListTransactionsRequestData().setTransactionalIdPattern(pattern))
            .build();
    var answer = (ListTransactionsResponseData) ask(request);
    assertThat(Errors.forCode(answer.errorCode()))
        .isIn(Errors.INVALID_REGULAR_EXPRESSION, Errors.INVALID_REQUEST);
  }

  @Test
  void aPatternThatGrowsWhenCompiledIsRefused() throws IOException {
    ConsumerGroupHeartbeatRequest request =
        new ConsumerGroupHeartbeatRequest.Builder(
                new ConsumerGroupHeartbeatRequestData()
                    .setGroupId("hostile")
                    .setMemberId("AAAAAAAAAAAAAAAAAAAAAQ")
                    .setRebalanceTimeoutMs(1_000)
                    .setSubscribedTopicRegex("((a{1000}){1000}){1000}")
                    .setTopicPartitions(List.of()))
            .build();
    // Its coordinator is found, and loads, like any other group's.
    Await.until(
        "the pattern is judged",
        () -> {
          NODE.clients().admin().describeConsumerGroups(List.of("hostile")).all().isDone();
          return Errors.forCode(((ConsumerGroupHeartbeatResponseData) ask(request)).errorCode());
        },
        List.of(Errors.INVALID_REGULAR_EXPRESSION, Errors.INVALID_REQUEST)::contains);
  }

  private static Errors produce(String topic, MemoryRecords batch) throws IOException {
    ProduceRequestData data = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(10_000);
    data.topicData()
        .add(
            new TopicProduceData()
                .setName(topic)
                .setPartitionData(
                    List.of(new PartitionProduceData().setIndex(0).setRecords(batch))));
    var answer =
        (ProduceResponseData)
            ask(new ProduceRequest.Builder(PRODUCE_WITH_NAMES, PRODUCE_WITH_NAMES, data).build());
    return Errors.forCode(
        answer.responses().iterator().next().partitionResponses().getFirst().errorCode());
  }

  private static Errors searchByTime(String topic) throws IOException {
    ListOffsetsRequestData.ListOffsetsTopic asked =
        new ListOffsetsRequestData.ListOffsetsTopic()
            .setName(topic)
            .setPartitions(
                List.of(
                    new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(LONG_AGO_MS)));
    ListOffsetsRequest request =
        ListOffsetsRequest.Builder.forConsumer(
                true, org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED)
            .setTargetTimes(List.of(asked))
            .build();
    var answer = (ListOffsetsResponseData) ask(request);
    return Errors.forCode(answer.topics().getFirst().partitions().getFirst().errorCode());
  }

  private static Object ask(AbstractRequest request) throws IOException {
    try (Connection connection = new Connection(NODE.bootstrap())) {
      connection.send(request, 1);
      return connection.receive(request.apiKey(), request.version(), 1).data();
    }
  }

  private static long end(String topic) {
    TopicPartition partition = new TopicPartition(topic, 0);
    return NODE.clients().offset(partition, OffsetSpec.latest());
  }

  private static MemoryRecords batch(String name) {
    return Clients.at(BATCHES, name);
  }
}

package io.millrace.acceptance.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What clients may do to the coordinators' own topics: read them.
class InternalTopicsTest {

  @RegisterExtension static final Broker broker = Broker.judged();

  private static String topic = "";

  @BeforeAll
  static void aTransactionHasMadeTheTopic() {
    topic = broker.clients().topic("mine", 1);
    try (Producer<String, String> producer =
        broker.clients().producer("transactional.id", Suite.unique("maker"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "value"));
      producer.commitTransaction();
    }
  }

  @Test
  void noTransactionOfAClientTakesThemIn() throws IOException {
    for (short version = 0; version <= 3; version++) {
      AddPartitionsToTxnRequestData body =
          new AddPartitionsToTxnRequestData()
              .setV3AndBelowTransactionalId("a-client")
              .setV3AndBelowProducerId(1)
              .setV3AndBelowTopics(
                  new AddPartitionsToTxnTopicCollection(
                      List.of(partition(topic), partition(Topic.TRANSACTION_STATE_TOPIC_NAME))
                          .iterator()));

      AddPartitionsToTxnResponseData answer =
          Connection.ask(
              broker,
              new AddPartitionsToTxnRequest(body, version),
              AddPartitionsToTxnResponseData.class);

      Map<String, Errors> errors = new TreeMap<>();
      answer
          .resultsByTopicV3AndBelow()
          .forEach(result ->
              result
                  .resultsByPartition()
                  .forEach(
                      one -> errors.put(result.name(), Errors.forCode(one.partitionErrorCode()))));
      assertThat(errors)
          .as("version %s", version)
          .isEqualTo(
              Map.of(
                  topic,
                  Errors.OPERATION_NOT_ATTEMPTED,
                  Topic.TRANSACTION_STATE_TOPIC_NAME,
                  Errors.TOPIC_AUTHORIZATION_FAILED));
    }
  }

  private static AddPartitionsToTxnTopic partition(String name) {
    return new AddPartitionsToTxnTopic().setName(name).setPartitions(List.of(0));
  }

  @Test
  void nobodyProducesToThem() throws IOException {
    MemoryRecords records =
        MemoryRecords.withRecords(
            Compression.NONE, new SimpleRecord(1, "key".getBytes(UTF_8), "value".getBytes(UTF_8)));
    TopicProduceData data =
        new TopicProduceData()
            .setName(Topic.TRANSACTION_STATE_TOPIC_NAME)
            .setPartitionData(List.of(new PartitionProduceData().setIndex(0).setRecords(records)));
    ProduceRequestData body =
        new ProduceRequestData()
            .setAcks((short) -1)
            .setTimeoutMs(10_000)
            .setTopicData(new TopicProduceDataCollection(List.of(data).iterator()));

    ProduceResponseData answer =
        Connection.ask(broker, new ProduceRequest(body, (short) 11), ProduceResponseData.class);

    assertThat(answer.responses().iterator().next().partitionResponses().getFirst().errorCode())
        .isEqualTo(Errors.INVALID_TOPIC_EXCEPTION.code());
  }

  @Test
  void nobodyDeletesTheirRecords() throws IOException {
    assertThat(deletion(0)).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
    assertThat(deletion(1_000)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
  }

  private static Errors deletion(int partition) throws IOException {
    DeleteRecordsRequestData body =
        new DeleteRecordsRequestData()
            .setTimeoutMs(10_000)
            .setTopics(
                List.of(
                    new DeleteRecordsTopic()
                        .setName(Topic.TRANSACTION_STATE_TOPIC_NAME)
                        .setPartitions(
                            List.of(
                                new DeleteRecordsPartition()
                                    .setPartitionIndex(partition)
                                    .setOffset(-1)))));
    DeleteRecordsResponseData answer =
        Connection.ask(
            broker,
            new DeleteRecordsRequest.Builder(body).build((short) 2),
            DeleteRecordsResponseData.class);
    return Errors.forCode(
        answer.topics().iterator().next().partitions().iterator().next().errorCode());
  }
}

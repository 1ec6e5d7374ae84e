package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.wire.Connection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `millrace txn` on a transaction that no coordinator knows. Brokers refuse such records today;
/// with the check switched off they come as they did from old clients.
class TxnCommandTest {
  private static final short LAST_THAT_ADDS_NO_PARTITION = 11;
  private static final String INTERNAL = "__share_group_state";

  @RegisterExtension
  static final Broker BROKER =
      Broker.judged().with("transaction.partition.verification.enable", "false");

  @Test
  void aHangingTransactionIsFoundAndAborted() throws IOException {
    String topic = BROKER.clients().topic("hanging", 1);
    sendWithoutCoordinator(topic);

    assertThat(run("txn", "list").out()).startsWith("HANGING  " + topic + "-0");
    assertThat(run("txn", "abort", "--hanging").out()).startsWith("would be aborted");
    assertThat(run("txn", "list", "--hanging").out()).contains(topic);
    assertThat(run("txn", "abort", "--hanging", "--execute").out()).startsWith("aborted");
    assertThat(run("txn", "list", "--hanging").out()).doesNotContain(topic);
    assertThat(
            BROKER
                .clients()
                .readAll(topic, ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed"))
        .isEmpty();
  }

  /// Offset commits are always verified, so this writes to another internal topic.
  @Test
  void internalTopicsAreSearchedToo() throws Exception {
    BROKER
        .clients()
        .admin()
        .createTopics(List.of(new NewTopic(INTERNAL, 1, (short) 1)))
        .all()
        .get();
    assertThat(BROKER.clients().readAll(INTERNAL)).isEmpty();
    sendWithoutCoordinator(INTERNAL);

    assertThat(run("txn", "abort", "--hanging", "--execute").out())
        .startsWith("aborted  " + INTERNAL);
  }

  private static void sendWithoutCoordinator(String topic) throws IOException {
    MemoryRecords records =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE,
            4711,
            (short) 0,
            0,
            new SimpleRecord("lost".getBytes(StandardCharsets.UTF_8)));
    var topics = new ProduceRequestData.TopicProduceDataCollection();
    topics.add(
        new ProduceRequestData.TopicProduceData()
            .setName(topic)
            .setPartitionData(
                List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
    var body =
        new ProduceRequestData()
            .setTransactionalId("gone")
            .setAcks((short) -1)
            .setTimeoutMs(10_000)
            .setTopicData(topics);
    ProduceRequest request = ProduceRequest.builder(body).build(LAST_THAT_ADDS_NO_PARTITION);
    try (Connection connection = new Connection(BROKER.bootstrap())) {
      // Only this client id may write to internal topics.
      ByteBuffer frame =
          request.serializeWithHeader(
              new RequestHeader(request.apiKey(), request.version(), "__admin_client", 1));
      connection.sendBytes(
          ByteBuffer.allocate(4 + frame.remaining()).putInt(frame.remaining()).put(frame).array());
      assertThat(connection.receive(request.apiKey(), request.version(), 1).errorCounts().keySet())
          .containsExactly(Errors.NONE);
    }
  }

  private static Program.Ended run(String... words) {
    return BROKER.run(words).expectSuccess();
  }
}

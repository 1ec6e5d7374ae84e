package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.wire.Connection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `millrace txn` on a transaction that no coordinator knows. Brokers refuse such records today;
/// with the check switched off they come as they did from old clients.
class TxnCommandTest {
  private static final short LAST_THAT_ADDS_NO_PARTITION = 11;
  private static final short LAST_COMMIT_THAT_ADDS_NO_PARTITION = 4;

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

  @Test
  void aHangingOffsetCommitIsFoundAndAborted() throws Exception {
    var partition = new TopicPartition(BROKER.clients().topic("pending", 1), 0);
    Admin admin = BROKER.clients().admin();
    admin
        .alterConsumerGroupOffsets("blocked", Map.of(partition, new OffsetAndMetadata(0)))
        .all()
        .get();
    var topic =
        new TxnOffsetCommitRequestTopic()
            .setName(partition.topic())
            .setPartitions(List.of(new TxnOffsetCommitRequestPartition().setCommittedOffset(7)));
    var body =
        new TxnOffsetCommitRequestData()
            .setTransactionalId("gone")
            .setGroupId("blocked")
            .setProducerId(4712)
            .setTopics(List.of(topic));
    send(new TxnOffsetCommitRequest(body, LAST_COMMIT_THAT_ADDS_NO_PARTITION));

    assertThat(run("txn", "abort", "--hanging", "--execute").out())
        .startsWith("aborted  __consumer_offsets-");
    var stable =
        admin.listConsumerGroupOffsets(
            "blocked", new ListConsumerGroupOffsetsOptions().requireStable(true));
    assertThat(stable.partitionsToOffsetAndMetadata().get())
        .containsEntry(partition, new OffsetAndMetadata(0));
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
    send(ProduceRequest.builder(body).build(LAST_THAT_ADDS_NO_PARTITION));
  }

  private static void send(AbstractRequest request) throws IOException {
    try (Connection connection = new Connection(BROKER.bootstrap())) {
      connection.send(request, 1);
      assertThat(connection.receive(request.apiKey(), request.version(), 1).errorCounts().keySet())
          .containsExactly(Errors.NONE);
    }
  }

  private static Program.Ended run(String... words) {
    String[] all = Arrays.copyOf(words, words.length + 2);
    all[words.length] = "-b";
    all[words.length + 1] = BROKER.bootstrap();
    return Commands.run(List.of(all)).expectSuccess();
  }
}

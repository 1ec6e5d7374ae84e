package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A write to the offsets topic waits for a sync, so work on many items must take few of them.
class SharedCommitsTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @TempDir static Path directory;
  private static ManagedNode node;

  @BeforeAll
  static void start() throws Exception {
    node = new ManagedNode(directory);
    node.createTopic("orders", 20);
    node.commit("first", "orders", 0, 0);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static long writes() throws IOException {
    Path log = directory.resolve("node-1/__consumer_offsets-0/00000000000000000000.log");
    var records = MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(log)));
    return Utils.toList(records.batches()).size();
  }

  private static Map<TopicPartition, OffsetAndMetadata> committed(String group) throws Exception {
    return node.admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
  }

  @Test
  void pipelinedCommitsShareWritesAndKeepTheirOrder() throws Exception {
    int commits = 400;
    var frames = new ByteArrayOutputStream();
    for (int i = 0; i < commits; i++) {
      var topic =
          new OffsetCommitRequestTopic()
              .setName("orders")
              .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(i)));
      var body = new OffsetCommitRequestData().setGroupId("async").setTopics(List.of(topic));
      var header = new RequestHeader(ApiKeys.OFFSET_COMMIT, (short) 8, "consumer-async-1", i);
      byte[] frame =
          Utils.toArray(new OffsetCommitRequest(body, (short) 8).serializeWithHeader(header));
      frames.writeBytes(ByteBuffer.allocate(4).putInt(frame.length).array());
      frames.writeBytes(frame);
    }
    long before = writes();
    try (var socket = new Socket("127.0.0.1", node.port)) {
      frames.writeTo(socket.getOutputStream());
      var responses = new DataInputStream(socket.getInputStream());
      for (int i = 0; i < commits; i++) {
        assertThat(ByteBuffer.wrap(responses.readNBytes(responses.readInt())).getInt())
            .isEqualTo(i);
      }
    }
    assertThat(writes() - before).isLessThan(commits);
    assertThat(committed("async").get(ORDERS).offset()).isEqualTo(commits - 1);
  }

  @Test
  void consumeCommitsABacklogInFewWrites() throws Exception {
    node.createTopic("backlog", 1);
    node.produce("backlog", 0, 50_000, Duration.ZERO);
    long before = writes();
    assertThat(node.run("millrace consume backlog -g reader --from-beginning -e").out().lines())
        .hasSize(50_000);
    // There are 100 polls. Each fetch ends with a commit, and the group writes its members.
    assertThat(writes() - before).isLessThan(20);
    assertThat(committed("reader").get(new TopicPartition("backlog", 0)).offset())
        .isEqualTo(50_000);
  }

  @Test
  void aRestoreWritesAllOffsetsOfAGroupAtOnce() throws Exception {
    var offsets =
        IntStream.range(0, 20)
            .boxed()
            .collect(
                Collectors.toMap(
                    i -> new TopicPartition("orders", i),
                    i -> new OffsetAndMetadata(0, "at " + i)));
    node.admin.alterConsumerGroupOffsets("saved", offsets).all().get();
    Path file = directory.resolve("backup");
    assertThat(node.run("millrace backup create --file " + file).status()).isZero();
    node.admin.deleteConsumerGroups(List.of("saved")).all().get();
    long before = writes();
    assertThat(node.run("millrace backup restore --execute --file " + file).status()).isZero();
    assertThat(writes() - before).isEqualTo(1);
    assertThat(committed("saved")).isEqualTo(offsets);
  }
}

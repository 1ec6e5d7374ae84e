package io.millrace.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A Produce request with batches that a worker has to open goes on where it stopped: nothing is
/// stored twice, and what is refused costs nothing else.
class LongBatchTest {

  private static final int PARTITIONS = 6;
  private static final int LONG_BYTES = 3 << 20;

  @TempDir Path dir;

  @Test
  void aRequestGoesOnBehindWhatAWorkerOpened() throws Exception {
    try (FuzzedNode node = new FuzzedNode(dir, 1);
        FuzzClient client = new FuzzClient(node.port())) {
      Uuid topic = createCompacted(client);
      MemoryRecords small = records("k", 10);
      MemoryRecords large = records("k", LONG_BYTES);
      MemoryRecords keyless = records(null, LONG_BYTES);

      for (int round = 0; round < 3; round++) {
        List<PartitionProduceResponse> answers =
            produce(client, topic, small, large, keyless, large, lying(), small);

        assertThat(answers)
            .extracting(PartitionProduceResponse::index)
            .containsExactly(0, 1, 2, 3, 4, 5);
        assertThat(answers)
            .extracting(answer -> Errors.forCode(answer.errorCode()))
            .containsExactly(
                Errors.NONE,
                Errors.NONE,
                Errors.INVALID_RECORD,
                Errors.NONE,
                Errors.INVALID_RECORD,
                Errors.NONE);
        assertThat(answers)
            .extracting(PartitionProduceResponse::baseOffset)
            .containsExactly((long) round, (long) round, -1L, (long) round, -1L, (long) round);
        assertThat(answers.get(2).recordErrors()).hasSize(1);
      }
      assertThat(offsetAt(client, 1, 0)).isZero();
      assertThat(offsetAt(client, 1, 1_001)).isEqualTo(-1);
      assertThat(node.faults).isEmpty();
      assertThat(node.handlerFaults()).isZero();
    }
  }

  private static MemoryRecords records(@Nullable String key, int valueBytes) {
    return MemoryRecords.withRecords(
        Compression.zstd().build(),
        new SimpleRecord(
            1_000,
            key == null ? null : key.getBytes(StandardCharsets.UTF_8),
            new byte[valueBytes]));
  }

  /// Its bare snappy block claims 500 MiB.
  private static MemoryRecords lying() {
    ByteBuffer bytes = records("k", 10).buffer();
    byte[] batch = new byte[61 + 8];
    bytes.get(0, batch, 0, 61);
    ByteBuffer lie = ByteBuffer.wrap(batch).putInt(8, batch.length - 12).putShort(21, (short) 2);
    lie.position(61).put(new byte[] {(byte) 0x80, (byte) 0x80, (byte) 0x80, (byte) 0xfa, 1});
    lie.putInt(17, (int) Crc32C.compute(batch, 21, batch.length - 21));
    return MemoryRecords.readableRecords(lie.clear());
  }

  private static List<PartitionProduceResponse> produce(
      FuzzClient client, Uuid topic, MemoryRecords... batches) throws IOException {
    List<PartitionProduceData> partitions = new ArrayList<>();
    for (MemoryRecords batch : batches) {
      partitions.add(new PartitionProduceData().setIndex(partitions.size()).setRecords(batch));
    }
    ProduceRequestData request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(20_000);
    request.topicData().add(new TopicProduceData().setTopicId(topic).setPartitionData(partitions));
    var answer = (ProduceResponseData) client.ask(ApiKeys.PRODUCE, request);
    return answer.responses().iterator().next().partitionResponses();
  }

  private static long offsetAt(FuzzClient client, int partition, long timestampMs)
      throws IOException {
    ListOffsetsRequestData request = new ListOffsetsRequestData().setReplicaId(-1);
    request
        .topics()
        .add(
            new ListOffsetsTopic()
                .setName("compacted")
                .setPartitions(
                    List.of(
                        new ListOffsetsPartition()
                            .setPartitionIndex(partition)
                            .setTimestamp(timestampMs))));
    var answer = (ListOffsetsResponseData) client.ask(ApiKeys.LIST_OFFSETS, request);
    var found = answer.topics().getFirst().partitions().getFirst();
    assertThat(Errors.forCode(found.errorCode())).isEqualTo(Errors.NONE);
    return found.offset();
  }

  private static Uuid createCompacted(FuzzClient client) throws IOException {
    CreatableTopic topic =
        new CreatableTopic()
            .setName("compacted")
            .setNumPartitions(PARTITIONS)
            .setReplicationFactor((short) 1);
    topic.configs().add(new CreatableTopicConfig().setName("cleanup.policy").setValue("compact"));
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(20_000);
    request.topics().add(topic);
    var answer = (CreateTopicsResponseData) client.ask(ApiKeys.CREATE_TOPICS, request);
    return answer.topics().iterator().next().topicId();
  }
}

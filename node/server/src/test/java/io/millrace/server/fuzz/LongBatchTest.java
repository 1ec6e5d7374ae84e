package io.millrace.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.peer.PartitionRequests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ListOffsetsResponseData;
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
            client.produce(topic, small, large, keyless, large, lying(), small);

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

  private static long offsetAt(FuzzClient client, int partition, long timestampMs)
      throws IOException {
    var times = Map.of(new TopicPartition("compacted", partition), timestampMs);
    var request = PartitionRequests.listOffsets(times, IsolationLevel.READ_UNCOMMITTED);
    var answer = (ListOffsetsResponseData) client.ask(ApiKeys.LIST_OFFSETS, request);
    var found = answer.topics().getFirst().partitions().getFirst();
    assertThat(Errors.forCode(found.errorCode())).isEqualTo(Errors.NONE);
    return found.offset();
  }

  private static Uuid createCompacted(FuzzClient client) throws IOException {
    var configs = Map.of("cleanup.policy", "compact");
    return client.createTopic("compacted", PARTITIONS, configs, 20_000).topicId();
  }
}

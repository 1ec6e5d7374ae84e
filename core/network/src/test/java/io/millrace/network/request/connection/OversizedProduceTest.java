package io.millrace.network.request.connection;

import static io.millrace.network.request.connection.WireStage.frame;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.request.connection.WireStage.Client;
import io.millrace.network.request.memory.MemoryShares;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ResponseHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Produce requests that exceed the broker's memory or `socket.request.max.bytes`.
class OversizedProduceTest {
  private static final int MEMORY = 400_000;

  private final TestApis apis = new TestApis();
  private final WireStage stage =
      new WireStage(1, apis.table(), new MemoryShares(MEMORY, 64 << 20, 64 << 20));
  private final Client client = stage.connect();

  @ParameterizedTest
  @ValueSource(ints = {3, 8, 9, 12, 13})
  void onlyTheLargeBatchFailsForGoodAndTheConnectionStaysUsable(int version) {
    client.send(
        produce(version, -1, 100, MEMORY + 1, 0, 100),
        frame(ApiKeys.API_VERSIONS, 3, 2, new ApiVersionsRequestData()));
    stage.until(() -> client.frames.size() == 2);

    assertThat(client.answered()).containsExactly(1, 2);
    assertThat(partitions(version))
        .extracting(it -> Errors.forCode(it.errorCode()))
        .containsExactly(
            Errors.REQUEST_TIMED_OUT,
            Errors.MESSAGE_TOO_LARGE,
            Errors.REQUEST_TIMED_OUT,
            Errors.REQUEST_TIMED_OUT);
    assertThat(apis.produced).isEmpty();
  }

  @Test
  void theMessageNamesEachLimitThatIsTooLow() {
    client.send(produce(12, 1, WireStage.MAX_REQUEST_BYTES));
    stage.until(() -> client.frames.size() == 1);

    assertThat(partitions(12).getFirst().errorMessage())
        .contains("at most " + MEMORY, "socket.request.max.bytes", "MaxDirectMemorySize");
  }

  @Test
  void aProducerWithoutAcknowledgementsIsDisconnected() {
    client.send(produce(12, 0, MEMORY));
    stage.until(() -> client.closed);

    assertThat(client.frames).isEmpty();
  }

  @Test
  void aBatchThatExceedsItsRequestClosesTheConnection() {
    byte[] request = produce(12, 1, 2 * MEMORY);
    ByteBuffer.wrap(request).putInt(MEMORY + 1);
    client.send(request);
    stage.until(() -> client.closed);

    assertThat(stage.path.counters().malformed()).isEqualTo(1);
  }

  /// Each topic gets two of the batches.
  private static byte[] produce(int version, int acks, int... batchBytes) {
    var request = new ProduceRequestData().setAcks((short) acks);
    var topic = new TopicProduceData();
    for (int i = 0; i < batchBytes.length; i++) {
      if (i % 2 == 0) {
        topic = new TopicProduceData().setName("topic" + i).setTopicId(new Uuid(1, i));
        request.topicData().add(topic);
      }
      var records = MemoryRecords.readableRecords(ByteBuffer.allocate(batchBytes[i]));
      topic.partitionData().add(new PartitionProduceData().setIndex(i).setRecords(records));
    }
    return frame(ApiKeys.PRODUCE, version, 1, request);
  }

  private List<PartitionProduceResponse> partitions(int version) {
    ByteBuffer frame = client.frames.getFirst().duplicate();
    ResponseHeader.parse(frame, ApiKeys.PRODUCE.responseHeaderVersion((short) version));
    return new ProduceResponseData(new ByteBufferAccessor(frame), (short) version)
        .responses().stream().flatMap(topic -> topic.partitionResponses().stream()).toList();
  }
}

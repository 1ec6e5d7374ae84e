package io.millrace.acceptance.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Requests about transactions that no client library sends.
class UnusualTransactionsTest {

  @RegisterExtension static final Broker broker = Broker.judged();

  @Test
  void aProducerIdWithoutItsEpochIsRefused() throws IOException {
    for (String transactionalId : Arrays.asList(null, "a-client")) {
      assertThat(init(transactionalId, 5, -1)).isEqualTo(Errors.INVALID_REQUEST);
      assertThat(init(transactionalId, -1, 5)).isEqualTo(Errors.INVALID_REQUEST);
    }
  }

  private static Errors init(@Nullable String id, long producer, int epoch) throws IOException {
    InitProducerIdRequestData body =
        new InitProducerIdRequestData()
            .setTransactionalId(id)
            .setTransactionTimeoutMs(10_000)
            .setProducerId(producer)
            .setProducerEpoch((short) epoch);
    return Errors.forCode(
        Connection.ask(
                broker,
                new InitProducerIdRequest.Builder(body).build((short) 4),
                InitProducerIdResponseData.class)
            .errorCode());
  }

  /// Kafka 4.3.1 does not answer such a request.
  @Test
  @OnlyMillrace
  void aPartitionThatIsNamedTwiceGetsOneMarker() throws IOException {
    String topic = broker.clients().topic("marked", 1);
    WriteTxnMarkersRequestData body =
        new WriteTxnMarkersRequestData()
            .setMarkers(
                List.of(
                    new WritableTxnMarker()
                        .setProducerId(77)
                        .setTransactionResult(true)
                        .setTopics(
                            List.of(
                                new WritableTxnMarkerTopic()
                                    .setName(topic)
                                    .setPartitionIndexes(List.of(0, 0))))));
    AbstractRequest request =
        AbstractRequest.parseRequest(
                ApiKeys.WRITE_TXN_MARKERS,
                (short) 1,
                new ByteBufferAccessor(MessageUtil.toByteBufferAccessor(body, (short) 1).buffer()))
            .request;

    WriteTxnMarkersResponseData answer =
        Connection.ask(broker, request, WriteTxnMarkersResponseData.class);

    assertThat(answer.markers().getFirst().topics().getFirst().partitions()).hasSize(1);
    TopicPartition partition = new TopicPartition(topic, 0);
    assertThat(broker.clients().offset(partition, OffsetSpec.latest())).isEqualTo(1);
  }
}

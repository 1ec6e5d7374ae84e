package io.millrace.network.request.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ResponseHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A transactional producer gets only retriable errors while a leader or a coordinator moves.
class TransactionalProduceTest extends LeaderStage {

  private static final short VERSION = 9;
  private static final long PRODUCER = 7;

  /// This broker leads partition 0, and follows partition 1.
  TransactionalProduceTest() throws IOException {
    super(List.of(led(0), led(1).setLeader(2)));
    // A leader reports no sequence gap in its first second, or without recent metadata.
    for (int i = 0; i < 20; i++) {
      publish();
    }
  }

  /// A worker decompresses the large batch.
  @ParameterizedTest
  @ValueSource(ints = {1, 4 << 20})
  void aBatchThatArrivesBeforeLeadershipIsRetried(int bytes) {
    retriesAfter(
        new PartitionChangeRecord().setTopicId(TOPIC_ID).setPartitionId(1).setLeader(1),
        batch(1, 0, bytes));
  }

  @Test
  void aBatchThatArrivesBeforeItsPartitionIsRetried() {
    retriesAfter(led(2), batch(2, 0, 1));
  }

  /// The verification of partition 0 holds the request while the metadata changes.
  private void retriesAfter(ApiMessage change, PartitionProduceData early) {
    send(batch(0, 0, 1), early);
    stage.until(() -> !verifications.isEmpty());
    publish(change);
    assertThat(response(Errors.NONE)).containsExactly(Errors.NONE, Errors.NOT_ENOUGH_REPLICAS);
    assertThat(produce(early, Errors.NONE)).isEqualTo(Errors.NONE);
  }

  @Test
  void batchesBehindAnUnverifiedOneAreRetried() {
    assertThat(produce(batch(0, 0, 1), Errors.NOT_COORDINATOR))
        .isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    for (int sequence = 1; sequence < 5; sequence++) {
      assertThat(produce(batch(0, sequence, 1), Errors.NONE)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    }
    assertThat(produce(batch(0, 1, 1), Errors.NONE))
        .as("a producer that skips the first batch")
        .isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(produce(batch(0, 0, 1), Errors.NONE)).isEqualTo(Errors.NONE);
    assertThat(produce(batch(0, 1, 1), Errors.NONE)).isEqualTo(Errors.NONE);
  }

  @Test
  void aRejectionByTheCoordinatorIsFinal() {
    assertThat(produce(batch(0, 0, 1), Errors.TRANSACTION_ABORTABLE))
        .isEqualTo(Errors.INVALID_TXN_STATE);
  }

  @Test
  void aPlainBatchInAnOpenTransactionIsRejected() {
    assertThat(produce(batch(0, 0, 1), Errors.NONE)).isEqualTo(Errors.NONE);
    var plain =
        MemoryRecords.withIdempotentRecords(
            Compression.NONE, PRODUCER, (short) 0, 1, new SimpleRecord(new byte[1]));
    assertThat(produce(new PartitionProduceData().setRecords(plain), Errors.NONE))
        .isEqualTo(Errors.INVALID_TXN_STATE);
  }

  private static PartitionProduceData batch(int partition, int sequence, int bytes) {
    return new PartitionProduceData()
        .setIndex(partition)
        .setRecords(
            MemoryRecords.withTransactionalRecords(
                Compression.gzip().build(),
                PRODUCER,
                (short) 0,
                sequence,
                new SimpleRecord(new byte[bytes])));
  }

  private Errors produce(PartitionProduceData batch, Errors ofCoordinator) {
    send(batch);
    return response(ofCoordinator).getFirst();
  }

  private void send(PartitionProduceData... batches) {
    var request =
        new ProduceRequestData().setTransactionalId("t").setAcks((short) 1).setTimeoutMs(1_000);
    request
        .topicData()
        .add(new TopicProduceData().setName(TOPIC).setPartitionData(List.of(batches)));
    client.send(WireStage.frame(ApiKeys.PRODUCE, VERSION, 0, request));
  }

  private List<Errors> response(Errors ofCoordinator) {
    stage.until(() -> !verifications.isEmpty() || !client.frames.isEmpty());
    if (!verifications.isEmpty()) {
      verifications.remove().accept(ofCoordinator);
    }
    stage.until(() -> !client.frames.isEmpty());
    ByteBuffer frame = client.frames.removeFirst();
    ResponseHeader.parse(frame, ApiKeys.PRODUCE.responseHeaderVersion(VERSION));
    return new ProduceResponseData(new ByteBufferAccessor(frame), VERSION)
        .responses().stream()
            .flatMap(topic -> topic.partitionResponses().stream())
            .map(it -> Errors.forCode(it.errorCode()))
            .toList();
  }
}

package io.millrace.network.request.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.request.connection.WireStage.Client;
import io.millrace.replication.Partitions;
import io.millrace.security.Authorization;
import io.millrace.server.api.data.ClusterTopics;
import io.millrace.server.api.data.ProduceHandler;
import io.millrace.server.api.data.ProduceVerification;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.loader.SnapshotManifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A transactional producer gets only retriable errors while a leader or a coordinator moves.
class TransactionalProduceTest {

  private static final String TOPIC = "payments";
  private static final Uuid TOPIC_ID = new Uuid(5, 6);
  private static final int PORT = 9093;
  private static final short VERSION = 9;
  private static final long PRODUCER = 7;

  private final WireStage stage = new WireStage(1, ApiTable.builder().build());
  private final Partitions partitions = EmptyBroker.partitions(stage.server);
  private final Queue<Consumer<Errors>> verifications = new ArrayDeque<>();
  private final Client client;
  private MetadataImage image = MetadataImage.EMPTY;

  /// This broker leads partition 0, and follows partition 1.
  TransactionalProduceTest() throws IOException {
    var verification =
        new ProduceVerification(
            (_, _, _, asked, _, then) ->
                verifications.add(error -> then.accept(Map.of(asked.getFirst(), error))),
            () -> true,
            _ -> {});
    var handler =
        new ProduceHandler(
            new ClusterTopics(partitions, () -> image),
            Authorization.ALLOW_ALL,
            verification,
            stage.server.workers());
    stage.listen(
        new ListenerName("RECORDS"),
        PORT,
        ApiTable.builder().serveWire(ApiKeys.PRODUCE, handler).build());
    client = stage.connect("client", PORT);
    publish(new RegisterBrokerRecord().setBrokerId(1).setBrokerEpoch(1).setFenced(false));
    publish(
        new TopicRecord().setName(TOPIC).setTopicId(TOPIC_ID), partition(0, 1), partition(1, 2));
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
    retriesAfter(partition(2, 1), batch(2, 0, 1));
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

  private static PartitionRecord partition(int index, int leader) {
    return new PartitionRecord()
        .setTopicId(TOPIC_ID)
        .setPartitionId(index)
        .setReplicas(List.of(1, 2))
        .setIsr(List.of(1, 2))
        .setDirectories(List.of(EmptyBroker.DIRECTORY_ID, new Uuid(8, 9)))
        .setLeader(leader)
        .setLeaderEpoch(0)
        .setPartitionEpoch(0);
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

  private void publish(ApiMessage... records) {
    MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
    List.of(records).forEach(delta::replay);
    var provenance = new MetadataProvenance(image.highestOffsetAndEpoch().offset() + 1, 1, 1, true);
    image = delta.apply(provenance);
    stage
        .server
        .loops()
        .getFirst()
        .execute(() -> partitions.onImage(delta, image, new SnapshotManifest(provenance, 0)));
    stage.pass(100);
  }
}

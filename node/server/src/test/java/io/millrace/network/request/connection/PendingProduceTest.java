package io.millrace.network.request.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.partition.Partition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ResponseHeader;
import org.junit.jupiter.api.Test;

/// Produce requests with `acks=all` on a leader whose follower never fetches. Removing the follower
/// from the ISR commits a partition.
class PendingProduceTest extends LeaderStage {

  private static final short VERSION = 9;
  private static final int PARTITIONS = 3;
  private static final int DEFAULT_TIMEOUT_MS = 30_000;

  private final List<Integer> appendsPerTurn = new ArrayList<>();

  private int acksBeforeTurn;

  PendingProduceTest() throws IOException {
    super(IntStream.range(0, PARTITIONS).mapToObj(LeaderStage::led).toList());
    beforeHandler = () -> acksBeforeTurn = pendingAcks();
    afterHandler = () -> appendsPerTurn.add(pendingAcks() - acksBeforeTurn);
  }

  @Test
  void respondsAfterTheLastPartitionWithTheOutcomeOfEach() {
    send(DEFAULT_TIMEOUT_MS, batch(0), batch(1), batch(2));
    publish(commit(2));
    publish(change(0).setLeader(2));
    assertThat(client.frames).isEmpty();

    publish(commit(1));

    assertThat(response()).containsExactly("0 NOT_LEADER_OR_FOLLOWER -1", "1 NONE 0", "2 NONE 0");
  }

  @Test
  void keepsItsQueuedAcknowledgementsWhileAWorkerDecompressesABatch() {
    send(DEFAULT_TIMEOUT_MS, batch(0), batch(1, Compression.gzip().build(), 4 << 20), batch(2));
    publish(commit(0), commit(1));
    assertThat(client.frames).isEmpty();

    publish(commit(2));

    assertThat(response()).containsExactly("0 NONE 0", "1 NONE 0", "2 NONE 0");
  }

  @Test
  void manyBatchesAreAppendedInSeveralTurnsAndInOrder() {
    var batches = new PartitionProduceData[1_200];
    Arrays.setAll(batches, i -> batch(i % PARTITIONS));
    batches[700] = batch(700 % PARTITIONS, Compression.gzip().build(), 4 << 20);

    send(DEFAULT_TIMEOUT_MS, batches);
    send(DEFAULT_TIMEOUT_MS, batch(0));
    stage.until(() -> pendingAcks() == 1_201);
    publish(commit(0), commit(1), commit(2));

    assertThat(response())
        .isEqualTo(
            IntStream.range(0, 1_200)
                .mapToObj(i -> i % PARTITIONS + " NONE " + i / PARTITIONS)
                .toList());
    assertThat(response()).containsExactly("0 NONE 400");
    assertThat(appendsPerTurn).allMatch(appends -> appends <= 128);
  }

  @Test
  void aRequestWithTooManyEmptyEntriesStoresNothing() {
    var batches = new PartitionProduceData[20_000];
    Arrays.setAll(batches, i -> i == 0 ? batch(0) : new PartitionProduceData().setIndex(1));

    send(DEFAULT_TIMEOUT_MS, batches);
    stage.until(() -> stage.accepted.getLast().isClosed());

    assertThat(partitions.table().partitions()).allMatch(it -> it.logEndOffset() == 0);
  }

  @Test
  void aTimeoutFailsOnlyThePartitionsThatAreNotCommitted() {
    send(1_000, batch(0), batch(1));
    publish(commit(1));

    assertThat(response()).containsExactly("0 REQUEST_TIMED_OUT -1", "1 NONE 0");
    assertThat(pendingAcks()).isZero();
  }

  @Test
  void aRequestGetsItsWholeTimeoutUnderTheTimerOfAnEarlierOne() {
    send(DEFAULT_TIMEOUT_MS, batch(0));
    publish(commit(0));
    assertThat(response()).containsExactly("0 NONE 0");
    stage.pass(10_000);

    send(DEFAULT_TIMEOUT_MS, batch(1));
    stage.pass(DEFAULT_TIMEOUT_MS - 1_000);
    assertThat(client.frames).isEmpty();
    stage.pass(1_000);

    assertThat(client.frames).hasSize(1);
    assertThat(response()).containsExactly("1 REQUEST_TIMED_OUT -1");
  }

  @Test
  void aShorterTimeoutExpiresBeforeThatOfAnEarlierRequest() {
    send(DEFAULT_TIMEOUT_MS, batch(0));
    send(1_000, batch(0));
    stage.pass(1_000);
    assertThat(pendingAcks()).isEqualTo(1);

    publish(commit(0));

    assertThat(response()).containsExactly("0 NONE 0");
    assertThat(response()).containsExactly("0 REQUEST_TIMED_OUT -1");
  }

  @Test
  void oneTimeoutFailsOneRequestWithoutIdempotence() {
    for (int i = 0; i < 3; i++) {
      send(DEFAULT_TIMEOUT_MS, batch(0));
      stage.pass(1_000);
    }
    stage.pass(2 * DEFAULT_TIMEOUT_MS - 4_000);
    assertThat(response()).containsExactly("0 REQUEST_TIMED_OUT -1");
    assertThat(client.frames).isEmpty();

    stage.pass(2_000);
    publish(commit(0));

    assertThat(response()).containsExactly("0 REQUEST_TIMED_OUT -1");
    assertThat(response()).containsExactly("0 NONE 2");
  }

  @Test
  void aLaterRequestGetsNothingFromAnEarlierOne() {
    send(DEFAULT_TIMEOUT_MS, batch(0), batch(1));
    publish(commit(0), commit(1));
    assertThat(response()).containsExactly("0 NONE 0", "1 NONE 0");

    send(DEFAULT_TIMEOUT_MS, batch(1));
    assertThat(response()).containsExactly("1 NONE 1");
    send(DEFAULT_TIMEOUT_MS, batch(2));
    assertThat(client.frames).isEmpty();
    publish(commit(2));
    assertThat(response()).containsExactly("2 NONE 0");
  }

  @Test
  void aDisconnectLeavesNoPendingAcknowledgement() {
    send(DEFAULT_TIMEOUT_MS, batch(0), batch(1));
    send(DEFAULT_TIMEOUT_MS, batch(0));
    assertThat(pendingAcks()).isEqualTo(3);

    WireConnection connection = stage.accepted.getLast();
    connection.loop().execute(connection::close);
    stage.pass(100);

    assertThat(pendingAcks()).isZero();
  }

  @Test
  void aTopicIsNotMistakenForACachedOneWithTheSameHash() {
    String other = "ordesT";
    assertThat(other).hasSameHashCodeAs(TOPIC);
    publish(commit(0));
    send(DEFAULT_TIMEOUT_MS, batch(0));
    assertThat(response()).containsExactly("0 NONE 0");

    send(other, DEFAULT_TIMEOUT_MS, batch(0));

    assertThat(response()).containsExactly("0 UNKNOWN_TOPIC_OR_PARTITION -1");
  }

  private int pendingAcks() {
    return partitions.table().partitions().stream().mapToInt(Partition::waitingForAck).sum();
  }

  private static PartitionChangeRecord change(int index) {
    return new PartitionChangeRecord().setTopicId(TOPIC_ID).setPartitionId(index);
  }

  private static PartitionChangeRecord commit(int index) {
    return change(index).setIsr(List.of(1));
  }

  private static PartitionProduceData batch(int index) {
    return batch(index, Compression.NONE, 1);
  }

  private static PartitionProduceData batch(int index, Compression compression, int bytes) {
    return new PartitionProduceData()
        .setIndex(index)
        .setRecords(MemoryRecords.withRecords(compression, new SimpleRecord(new byte[bytes])));
  }

  private void send(int timeoutMs, PartitionProduceData... batches) {
    send(TOPIC, timeoutMs, batches);
  }

  private void send(String topic, int timeoutMs, PartitionProduceData... batches) {
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(timeoutMs);
    request
        .topicData()
        .add(new TopicProduceData().setName(topic).setPartitionData(List.of(batches)));
    client.send(WireStage.frame(ApiKeys.PRODUCE, VERSION, 0, request));
    stage.pass(100);
  }

  /// The index, error and base offset of each partition.
  private List<String> response() {
    stage.until(() -> !client.frames.isEmpty());
    ByteBuffer frame = client.frames.removeFirst();
    ResponseHeader.parse(frame, ApiKeys.PRODUCE.responseHeaderVersion(VERSION));
    return new ProduceResponseData(new ByteBufferAccessor(frame), VERSION)
        .responses().stream()
            .flatMap(topic -> topic.partitionResponses().stream())
            .map(it -> it.index() + " " + Errors.forCode(it.errorCode()) + " " + it.baseOffset())
            .toList();
  }
}

package io.millrace.toolkit.load.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares every version with Kafka's generated classes.
class WireTest {
  private static final Uuid TOPIC_ID = new Uuid(11, 12);
  private static final int VALUE_BYTES = 200;

  private final Batches batches = new Batches(BatchFormat.single(VALUE_BYTES), new Keys(0, 1));
  private final Requests requests =
      new Requests("client", "topic", TOPIC_ID, Batches.FETCH_BYTES, 500);
  private final Responses responses = new Responses();
  private final ByteBuffer out = ByteBuffer.allocate(4_096);
  private final List<String> read = new ArrayList<>();
  private final BatchCodec.Receiver receiver =
      new BatchCodec.Receiver() {
        @Override
        public void onRecord(LoadRecord record) {
          read.add("record " + record.sequence);
        }

        @Override
        public void onBatch(long dueNanos) {
          read.add("due " + dueNanos);
        }

        @Override
        public void onCorrupt() {
          read.add("corrupt");
        }
      };

  static Stream<Short> produceVersions() {
    return IntStream.rangeClosed(3, 13).mapToObj(version -> (short) version);
  }

  static Stream<Short> fetchVersions() {
    return IntStream.rangeClosed(4, 18).mapToObj(version -> (short) version);
  }

  @ParameterizedTest
  @MethodSource("produceVersions")
  void produces(short version) {
    requests.produce(out, version, 5, (short) -1, 0, batches.encode(77, (short) 3, record(9)));

    var request = new ProduceRequestData(body(), version);
    var topic = request.topicData().iterator().next();
    var batch =
        ((MemoryRecords) topic.partitionData().getFirst().records()).batches().iterator().next();
    batch.ensureValid();
    assertThat(out.hasRemaining()).isFalse();
    assertThat(request.acks()).isEqualTo((short) -1);
    assertThat(List.of(topic.name(), topic.topicId())).containsAnyOf("topic", TOPIC_ID);
    assertThat(List.of(batch.producerId(), batch.producerEpoch(), batch.baseSequence()))
        .isEqualTo(List.of(77L, (short) 3, 9));
    assertThat(batch.iterator().next().valueSize()).isEqualTo(VALUE_BYTES);

    var partition =
        new ProduceResponseData.PartitionProduceResponse()
            .setErrorCode(Errors.INVALID_RECORD.code())
            .setIndex(3)
            .setBaseOffset(41)
            .setErrorMessage("message")
            .setRecordErrors(List.of(new ProduceResponseData.BatchIndexAndErrorMessage()));
    if (version >= 10) {
      partition.currentLeader().setLeaderId(2);
    }
    var response = new ProduceResponseData().setThrottleTimeMs(250);
    response
        .responses()
        .add(
            new ProduceResponseData.TopicProduceResponse()
                .setName("topic")
                .setPartitionResponses(List.of(partition)));
    responses.readProduce(encode(response, version), version);
    assertThat(responses.error()).isEqualTo(Errors.INVALID_RECORD);
    assertThat(responses.producedPartition()).isEqualTo(3);
    assertThat(responses.baseOffset()).isEqualTo(41);
    assertThat(responses.throttleMs()).isEqualTo(250);
  }

  @ParameterizedTest
  @MethodSource("fetchVersions")
  void fetches(short version) {
    requests.beginFetch(out, version, 5, 6, 7, 2);
    requests.fetchPartition(out, version, 1, 4, 10);
    requests.fetchPartition(out, version, 2, 4, 20);
    requests.endFetch(out, version, 2);

    var request = new FetchRequestData(body(), version);
    assertThat(out.hasRemaining()).isFalse();
    assertThat(request.sessionEpoch()).isEqualTo(version >= 7 ? 7 : -1);
    assertThat(request.topics().getFirst().partitions())
        .map(each -> each.partition() + "@" + each.fetchOffset())
        .containsExactly("1@10", "2@20");
    assertThat(request.topics().getFirst().partitions())
        .allMatch(each -> each.currentLeaderEpoch() == (version >= 9 ? 4 : -1));

    var failed =
        new FetchResponseData.PartitionData()
            .setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code())
            .setAbortedTransactions(List.of(new FetchResponseData.AbortedTransaction()))
            .setRecords(MemoryRecords.EMPTY);
    var filled =
        new FetchResponseData.PartitionData()
            .setPartitionIndex(2)
            .setHighWatermark(30)
            .setRecords(MemoryRecords.readableRecords(batch(0)));
    var topic =
        new FetchResponseData.FetchableTopicResponse()
            .setTopic("topic")
            .setPartitions(List.of(failed, filled));
    var response = new FetchResponseData().setThrottleTimeMs(250).setResponses(List.of(topic));
    responses.readFetch(
        encode(response.setSessionId(version >= 7 ? 12 : 0), version),
        version,
        (partition, error, highWatermark, records) -> {
          read.add(partition + " " + error + " " + highWatermark);
          batches.read(records, 0, receiver);
        });
    assertThat(read).containsExactly("0 NOT_LEADER_OR_FOLLOWER 0", "2 NONE 30", "record 0");
    assertThat(responses.sessionId()).isEqualTo(version >= 7 ? 12 : 0);
    assertThat(responses.throttleMs()).isEqualTo(250);
  }

  @Test
  void usesTheHighestCommonVersionAndNamesTopicsWithoutIds() {
    var broker = new ApiVersionsResponseData();
    broker.apiKeys().add(offer(ApiKeys.PRODUCE, 7));
    broker.apiKeys().add(offer(ApiKeys.FETCH, 99));

    assertThat(requests.version(ApiKeys.PRODUCE, broker)).isEqualTo((short) 7);
    assertThat(requests.version(ApiKeys.FETCH, broker)).isEqualTo((short) 18);
    assertThat(new Requests("", "topic", Uuid.ZERO_UUID, 1, 500).version(ApiKeys.FETCH, broker))
        .isEqualTo((short) 12);
    assertThatThrownBy(() -> requests.version(ApiKeys.INIT_PRODUCER_ID, broker))
        .hasMessageContaining("supports no version of InitProducerId");
  }

  @Test
  void findsDamageEvenUnderANewBatchChecksum() {
    ByteBuffer damaged = batch(0);
    damaged.put(150, (byte) ~damaged.get(150));
    byte[] value = value(1);
    value[100]++;

    assertThat(batches.read(damaged, 0, receiver)).isEqualTo(1);
    assertThat(batches.read(rewritten(Compression.NONE, value), 0, receiver)).isEqualTo(1);
    assertThat(read).containsExactly("corrupt", "corrupt");
  }

  @Test
  void readsMergedAndCompressedBatchesFromTheFetchOffset() {
    for (Compression compression : List.of(Compression.NONE, Compression.gzip().build())) {
      read.clear();
      assertThat(batches.read(rewritten(compression, value(0), value(1), value(2)), 1, receiver))
          .isEqualTo(3);
      assertThat(read).containsExactly("record 1", "record 2");
    }
  }

  @ParameterizedTest
  @EnumSource(CompressionType.class)
  void aBatchHasConsecutiveRecordsWithKeysOfItsPartition(CompressionType codec) {
    var keyed = new Batches(new BatchFormat(VALUE_BYTES, 100, 50, codec), new Keys(50, 3));
    LoadRecord first = record(7);
    first.partition = 2;
    ByteBuffer bytes = ByteBuffer.wrap(Utils.toArray(keyed.encode(77, (short) 0, first)));
    var batch = MemoryRecords.readableRecords(bytes).firstBatch();

    batch.ensureValid();
    assertThat(keyed.encode(77, (short) 0, first)).isEqualTo(bytes);
    assertThat(batch.compressionType()).isEqualTo(codec);
    assertThat(batch.lastSequence()).isEqualTo(106);
    assertThat(batch.sizeInBytes() < 80 * VALUE_BYTES).isEqualTo(codec != CompressionType.NONE);
    assertThat(batch)
        .map(each -> BuiltInPartitioner.partitionForKey(Utils.toArray(each.key()), 3))
        .containsOnly(2);
    assertThat(keyed.read(bytes, 0, receiver)).isEqualTo(100);
    assertThat(read).isEqualTo(IntStream.range(7, 107).mapToObj(i -> "record " + i).toList());
  }

  @Test
  void aPrebuiltBatchCarriesItsDueTimeAndRevealsGapsAndDamage() {
    var records = MemoryRecords.readableRecords(rewritten(Compression.NONE, value(0), value(1)));
    var stamped = new PrebuiltBatch(records, PrebuiltBatch.Check.LATENCY);
    var checked = new PrebuiltBatch(records, PrebuiltBatch.Check.CHECKSUM);
    LoadRecord first = record(0);
    first.dueNanos = 42;
    ByteBuffer bytes = stamped.encode(-1, (short) -1, first);

    assertThat(stamped.read(bytes, 0, receiver)).isEqualTo(2);
    assertThat(checked.read(bytes, 0, receiver)).isEqualTo(2);
    assertThat(read).containsExactly("due 42");
    assertThatThrownBy(() -> checked.read(bytes, 2, receiver)).hasMessageContaining("offset 2");
    bytes.put(150, (byte) ~bytes.get(150));
    assertThatThrownBy(() -> checked.read(bytes, 0, receiver)).hasMessageContaining("damaged");
  }

  @Test
  void aRetryHasTheSameBytes() {
    assertThat(batch(4)).isEqualTo(batch(4));
  }

  @Test
  void leavesATruncatedBatchForTheNextFetch() {
    assertThat(batches.read(batch(0).limit(100), 0, receiver)).isZero();
    assertThat(read).isEmpty();
  }

  private ByteBufferAccessor body() {
    assertThat(out.flip().getInt()).isEqualTo(out.remaining());
    RequestHeader header = RequestHeader.parse(out);
    assertThat(header.clientId()).isEqualTo("client");
    assertThat(header.correlationId()).isEqualTo(5);
    return new ByteBufferAccessor(out);
  }

  private static ByteBuffer encode(ApiMessage response, short version) {
    var header =
        new ResponseHeader(5, ApiKeys.forId(response.apiKey()).responseHeaderVersion(version));
    return RequestUtils.serialize(header.data(), header.headerVersion(), response, version)
        .position(Integer.BYTES);
  }

  private static ApiVersionsResponseData.ApiVersion offer(ApiKeys api, int max) {
    return new ApiVersionsResponseData.ApiVersion().setApiKey(api.id).setMaxVersion((short) max);
  }

  private static LoadRecord record(int sequence) {
    var record = new LoadRecord();
    record.sequence = sequence;
    return record;
  }

  private ByteBuffer batch(int sequence) {
    return ByteBuffer.wrap(Utils.toArray(batches.encode(77, (short) 0, record(sequence))));
  }

  private byte[] value(int sequence) {
    return Utils.toArray(
        MemoryRecords.readableRecords(batch(sequence)).records().iterator().next().value());
  }

  private static ByteBuffer rewritten(Compression compression, byte[]... values) {
    return MemoryRecords.withRecords(
            compression, Stream.of(values).map(SimpleRecord::new).toArray(SimpleRecord[]::new))
        .buffer();
  }
}

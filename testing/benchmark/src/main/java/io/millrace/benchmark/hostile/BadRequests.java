package io.millrace.benchmark.hostile;

import io.millrace.benchmark.wire.Frames;
import io.millrace.fuzz.Mutation;
import io.millrace.fuzz.OverstatedBatch;
import io.millrace.fuzz.RequestShapes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Requests of ill will, from a seed: half of them broken requests of every API, half of them sound
/// ones that ask for far more than their size.
final class BadRequests {
  private static final int MIB = 1 << 20;
  private static final int[] CLAIMS = {MIB, 500 * MIB, 1900 * MIB, Integer.MAX_VALUE};
  private static final int NESTING = 16_000;
  private static final int NAMES = 4_000;
  private static final int PARTITIONS = 3;

  /// What a broker does for whoever may ask: it would leave the cluster, or the topics would go.
  private static final Set<ApiKeys> LEFT_OUT =
      Set.of(ApiKeys.UNREGISTER_BROKER, ApiKeys.DELETE_TOPICS);

  private final Random random;
  private final List<ApiVersion> apis;
  private final List<String> topics;
  private final List<Uuid> ids;
  private final RequestShapes shapes;
  private final Mutation mutation;
  private final List<byte[]> greedy;

  /// @param apis what the broker advertises
  /// @param topics those that requests go to, and their ids in the same order
  BadRequests(long seed, List<ApiVersion> apis, List<String> topics, List<Uuid> ids) {
    this.random = new Random(seed);
    this.apis =
        apis.stream()
            .filter(api -> ApiKeys.hasId(api.apiKey()))
            .filter(api -> !LEFT_OUT.contains(ApiKeys.forId(api.apiKey())))
            .toList();
    this.topics = topics;
    this.ids = ids;
    List<String> words = new ArrayList<>(topics);
    words.addAll(List.of("missing", "", "group", "range"));
    this.shapes = new RequestShapes(random, words, ids);
    this.mutation = new Mutation(random);
    this.greedy = greedy();
  }

  /// The next one with its length.
  byte[] next() {
    return random.nextBoolean() ? broken() : greedy.get(random.nextInt(greedy.size()));
  }

  private byte[] broken() {
    ApiVersion api = apis.get(random.nextInt(apis.size()));
    ApiKeys key = ApiKeys.forId(api.apiKey());
    int lowest = Math.max(api.minVersion(), key.oldestVersion());
    short version = (short) (lowest + random.nextInt(api.maxVersion() - lowest + 1));
    byte[] request = shapes.request(key, version, random.nextInt());
    byte[] sent = random.nextInt(3) == 0 ? request : mutation.of(request);
    return ByteBuffer.allocate(4 + sent.length).putInt(sent.length).put(sent).array();
  }

  private List<byte[]> greedy() {
    List<byte[]> frames = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      for (int claim : CLAIMS) {
        frames.add(Frames.of(ApiKeys.PRODUCE, overstated(claim)));
      }
      frames.add(Frames.of(ApiKeys.LIST_OFFSETS, byTime()));
      frames.add(Frames.of(ApiKeys.LIST_TRANSACTIONS, nested()));
      frames.add(Frames.of(ApiKeys.CONSUMER_GROUP_HEARTBEAT, repeated(i)));
      frames.add(Frames.of(ApiKeys.METADATA, manyNames()));
    }
    return frames;
  }

  private ApiMessage overstated(int claim) {
    byte[] batch =
        random.nextInt(3) == 0
            ? OverstatedBatch.snappyChunk(claim)
            : OverstatedBatch.record(
                CompressionType.values()[random.nextInt(CompressionType.values().length)], claim);
    ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(1_000);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setTopicId(ids.get(random.nextInt(ids.size())))
                .setPartitionData(
                    List.of(
                        new PartitionProduceData()
                            .setIndex(random.nextInt(PARTITIONS))
                            .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(batch))))));
    return request;
  }

  /// The broker has to look into a batch for it.
  private ApiMessage byTime() {
    return new ListOffsetsRequestData()
        .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
        .setTopics(
            List.of(
                new ListOffsetsTopic()
                    .setName(topics.get(random.nextInt(topics.size())))
                    .setPartitions(
                        List.of(
                            new ListOffsetsPartition()
                                .setPartitionIndex(random.nextInt(PARTITIONS))
                                .setTimestamp(1_600_000_000_000L)))));
  }

  private static ApiMessage nested() {
    return new ListTransactionsRequestData()
        .setTransactionalIdPattern("(".repeat(NESTING) + "a" + ")".repeat(NESTING));
  }

  private static ApiMessage repeated(int group) {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId("hostile-" + group)
        .setMemberId(Uuid.randomUuid().toString())
        .setRebalanceTimeoutMs(1_000)
        .setSubscribedTopicRegex("((a{1000}){1000}){1000}")
        .setTopicPartitions(List.of());
  }

  private static ApiMessage manyNames() {
    List<MetadataRequestTopic> names = new ArrayList<>(NAMES);
    for (int i = 0; i < NAMES; i++) {
      names.add(new MetadataRequestTopic().setName("no-" + i));
    }
    return new MetadataRequestData().setTopics(names).setAllowAutoTopicCreation(false);
  }
}

package io.millrace.network.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.millrace.fuzz.RequestShapes;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// What requests take once they are decoded is known before.
class RequestMeterTest {

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int SAMPLES = 40;

  private final RequestMeter meter = new RequestMeter(32 << 20);

  private @Nullable String refusal(ApiKeys api, ApiMessage body) {
    short version = api.latestVersion(false);
    RequestHeader header = new RequestHeader(api, version, "test", 1);
    ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), body, version);
    return meter.refusal(api, version, bytes, 0, bytes.remaining());
  }

  @TestFactory
  Stream<DynamicTest> everyRequestIsReadAsKafkaReadsIt() {
    List<DynamicTest> tests = new ArrayList<>();
    RequestShapes shapes =
        new RequestShapes(new Random(1), List.of("a", "orders", ""), List.of(new Uuid(1, 2)));
    for (ApiKeys api : ApiKeys.values()) {
      for (short version = api.oldestVersion(); version <= api.latestVersion(true); version++) {
        short tried = version;
        if (api.messageType.requestSchemas()[version] != null) {
          tests.add(
              DynamicTest.dynamicTest(
                  api + " v" + version,
                  () -> {
                    for (int i = 0; i < SAMPLES; i++) {
                      assertIsReadWhole(shapes.request(api, tried, 1), api, tried);
                    }
                  }));
        }
      }
    }
    return tests.stream();
  }

  private void assertIsReadWhole(byte[] request, ApiKeys api, short version) {
    assertThat(meter.refusal(api, version, ByteBuffer.wrap(request), 0, request.length)).isNull();
    assertThat(meter.unread()).isZero();
  }

  /// Strings are read into an array first, which is garbage at once: twice what stays.
  @Test
  void noRequestTakesMuchMoreThanItIsChargedFor() {
    assertIsChargedFor(ApiKeys.METADATA, topics(20_000, n -> "topic-" + n));
    assertIsChargedFor(ApiKeys.OFFSET_COMMIT, commit(20_000));
    assertIsChargedFor(ApiKeys.CREATE_TOPICS, creation(2_000));
  }

  private void assertIsChargedFor(ApiKeys api, ApiMessage body) {
    assertThat(refusal(api, body)).isNull();
    long charged = meter.charged();
    short version = api.latestVersion(false);
    ByteBuffer bytes =
        RequestUtils.serialize(
            new RequestHeader(api, version, "", 1).data(),
            api.requestHeaderVersion(version),
            body,
            version);
    // The first request loads classes.
    parse(api, version, bytes.duplicate());
    long before = THREADS.getCurrentThreadAllocatedBytes();
    parse(api, version, bytes);
    long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
    assertThat(allocated).as(api.name()).isBetween(charged / 2, charged * 2);
  }

  private static void parse(ApiKeys api, short version, ByteBuffer bytes) {
    RequestHeader.parse(bytes);
    AbstractRequest.parseRequest(api, version, new ByteBufferAccessor(bytes));
  }

  @Test
  void whatLargeClustersAskForIsTaken() {
    assertThat(refusal(ApiKeys.METADATA, topics(100_000, n -> "some.topic.of.ours-" + n))).isNull();
    assertThat(refusal(ApiKeys.CREATE_TOPICS, creation(10_000))).isNull();
    assertThat(refusal(ApiKeys.OFFSET_COMMIT, commit(100_000))).isNull();
    assertThat(refusal(ApiKeys.DESCRIBE_LOG_DIRS, logDirs(n -> "some.topic.of.ours-" + n, 50_000)))
        .isNull();
  }

  @Test
  void millionsOfTopicsAreRefused() {
    assertThat(refusal(ApiKeys.METADATA, topics(1_000_000, _ -> "a"))).contains("bytes of memory");
    assertThat(meter.charged()).isLessThan((32 << 20) + 1_000);
  }

  @Test
  void theLimitIsExact() {
    MetadataRequestData body = topics(100, _ -> "a");
    assertThat(refusal(ApiKeys.METADATA, body)).isNull();
    long needed = meter.charged();
    assertThat(metered(needed, body)).isNull();
    assertThat(metered(needed - 1, body)).isNotNull();
  }

  private static @Nullable String metered(long limit, MetadataRequestData body) {
    ApiKeys api = ApiKeys.METADATA;
    short version = api.latestVersion(false);
    RequestHeader header = new RequestHeader(api, version, "test", 1);
    ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), body, version);
    return new RequestMeter(limit).refusal(api, version, bytes, 0, bytes.remaining());
  }

  @Test
  void lengthsThatLieTakeNothing() {
    byte[] claims = new byte[2_000];
    ByteBuffer.wrap(claims)
        .putShort(ApiKeys.METADATA.id)
        .putShort((short) 1)
        .putInt(1)
        .putShort((short) -1)
        .putInt(Integer.MAX_VALUE);
    assertThat(
            meter.refusal(ApiKeys.METADATA, (short) 1, ByteBuffer.wrap(claims), 0, claims.length))
        .isNull();
    assertThat(meter.charged()).isLessThan(1_000);
  }

  /// Kafka's hash tables would take minutes for them.
  @Test
  void keysThatCollideAreRefused() {
    assertThat(
            refusal(
                ApiKeys.DESCRIBE_LOG_DIRS,
                logDirs(RequestMeterTest::colliding, KeyCollisions.MOST_EQUAL)))
        .isNull();
    assertThat(
            refusal(
                ApiKeys.DESCRIBE_LOG_DIRS,
                logDirs(RequestMeterTest::colliding, KeyCollisions.MOST_EQUAL + 1)))
        .contains("collide");
    assertThat(refusal(ApiKeys.CREATE_TOPICS, sameTopics(KeyCollisions.MOST_EQUAL + 1)))
        .contains("collide");
  }

  @Test
  void namesThatAreCountedDoNotCollide() {
    for (int count : new int[] {16, 100, 480, 1_000, 1_441, 3_000, 10_000}) {
      for (String form : List.of("topic-%d", "orders.v1.%05d", "%d", "tenant%1$d.events.%1$d")) {
        int[] hashes =
            IntStream.range(0, count).map(n -> 31 + String.format(form, n).hashCode()).toArray();
        assertThat(KeyCollisions.areTooMany(hashes)).as("%s times %s", count, form).isFalse();
      }
    }
  }

  private static MetadataRequestData topics(int count, IntFunction<String> name) {
    return new MetadataRequestData()
        .setTopics(
            IntStream.range(0, count)
                .mapToObj(n -> new MetadataRequestTopic().setName(name.apply(n)))
                .toList());
  }

  private static CreateTopicsRequestData creation(int count) {
    CreatableTopicCollection topics = new CreatableTopicCollection(2 * count + 2);
    for (int n = 0; n < count; n++) {
      CreatableTopic topic =
          new CreatableTopic().setName("t" + n).setNumPartitions(3).setReplicationFactor((short) 3);
      topic.configs().add(new CreatableTopicConfig().setName("retention.ms").setValue("86400000"));
      topics.add(topic);
    }
    return new CreateTopicsRequestData().setTopics(topics);
  }

  private static CreateTopicsRequestData sameTopics(int count) {
    CreatableTopicCollection topics = new CreatableTopicCollection(2 * count + 2);
    Collections.nCopies(count, "same")
        .forEach(name -> topics.add(new CreatableTopic().setName(name)));
    return new CreateTopicsRequestData().setTopics(topics);
  }

  private static OffsetCommitRequestData commit(int partitions) {
    return new OffsetCommitRequestData()
        .setGroupId("readers")
        .setTopics(
            List.of(
                new OffsetCommitRequestTopic()
                    .setTopicId(new Uuid(1, 2))
                    .setPartitions(
                        IntStream.range(0, partitions)
                            .mapToObj(n ->
                                new OffsetCommitRequestPartition()
                                    .setPartitionIndex(n)
                                    .setCommittedOffset(n)
                                    .setCommittedMetadata("host-" + n))
                            .toList())));
  }

  private static DescribeLogDirsRequestData logDirs(IntFunction<String> name, int count) {
    DescribableLogDirTopicCollection topics = new DescribableLogDirTopicCollection(2 * count + 2);
    for (int n = 0; n < count; n++) {
      topics.add(new DescribableLogDirTopic().setTopic(name.apply(n)).setPartitions(List.of(0)));
    }
    return new DescribeLogDirsRequestData().setTopics(topics);
  }

  /// Strings of one hash code: "Aa" and "BB" have the same.
  private static String colliding(int n) {
    StringBuilder name = new StringBuilder();
    for (int bit = 0; bit < 16; bit++) {
      name.append((n >> bit & 1) == 0 ? "Aa" : "BB");
    }
    return name.toString();
  }
}

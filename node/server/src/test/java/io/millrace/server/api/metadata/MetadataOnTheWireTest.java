package io.millrace.server.api.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.fuzz.Mutation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.server.common.KRaftVersion;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Requests are read and responses written as Kafka's classes do it, in every version.
class MetadataOnTheWireTest {

  private static final List<String> NAMES = List.of("orders", "", "bücher", "x".repeat(300), "a");

  private static final MetadataImage IMAGE = TroubledCluster.image();

  private static MetadataResponseTopic asKafkaTells(String topic, short version) {
    KRaftMetadataCache cache = new KRaftMetadataCache(1, () -> KRaftVersion.KRAFT_VERSION_1);
    cache.setImage(IMAGE);
    ListenerName listener = new ListenerName(TroubledCluster.LISTENER);
    return cache.getTopicMetadata(Set.of(topic), listener, version == 0, version >= 6).getFirst();
  }

  static List<Short> versions() {
    List<Short> versions = new ArrayList<>();
    for (short version = MetadataRequestData.LOWEST_SUPPORTED_VERSION;
        version <= MetadataRequestData.HIGHEST_SUPPORTED_VERSION;
        version++) {
      versions.add(version);
    }
    return versions;
  }

  private static MetadataRequestData request(short version) {
    List<MetadataRequestTopic> topics = new ArrayList<>();
    NAMES.forEach(name -> topics.add(new MetadataRequestTopic().setName(name)));
    if (version >= 10) {
      topics.add(new MetadataRequestTopic().setName(null).setTopicId(new Uuid(0, 7)));
      topics.add(new MetadataRequestTopic().setName("both").setTopicId(new Uuid(7, 0)));
    }
    return new MetadataRequestData()
        .setTopics(topics)
        .setAllowAutoTopicCreation(version < 4)
        .setIncludeClusterAuthorizedOperations(version >= 8 && version <= 10)
        .setIncludeTopicAuthorizedOperations(version >= 8);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void readsARequest(short version) {
    for (MetadataRequestData sent :
        List.of(request(version), request(version).setTopics(version == 0 ? List.of() : null))) {
      ByteBuffer bytes = MessageUtil.toByteBufferAccessor(sent, version).buffer();

      assertThat((Object) MetadataQuestion.read(bytes, version)).isEqualTo(sent);
    }
  }

  @ParameterizedTest
  @MethodSource("versions")
  void takesInNothingThatKafkaRefuses(short version) {
    ByteBuffer whole = MessageUtil.toByteBufferAccessor(request(version), version).buffer();
    Mutation mutation = new Mutation(new Random(version));
    int taken = 0;
    for (int i = 0; i < 2_000; i++) {
      ByteBuffer bytes = ByteBuffer.wrap(mutation.of(whole.array()));
      MetadataQuestion read;
      try {
        read = MetadataQuestion.read(bytes, version);
      } catch (RuntimeException _) {
        continue;
      }
      taken++;
      MetadataRequestData kafkas =
          new MetadataRequestData(new ByteBufferAccessor(bytes.duplicate()), version);
      assertThat(namesAndIds(read)).isEqualTo(namesAndIds(kafkas));
    }
    assertThat(taken).isPositive();
  }

  /// Tagged fields that nobody knows are skipped.
  private static @Nullable List<String> namesAndIds(MetadataRequestData request) {
    return request.topics() == null
        ? null
        : request.topics().stream().map(topic -> topic.topicId() + " " + topic.name()).toList();
  }

  @ParameterizedTest
  @MethodSource("versions")
  void writesAResponse(short version) {
    int operations = version >= 8 ? 3_000 : EncodedTopics.NO_OPERATIONS;
    int onCluster = version >= 8 && version <= 10 ? 5 : EncodedTopics.NO_OPERATIONS;
    MetadataResponseData expected =
        new MetadataResponseData()
            .setClusterId("some-cluster")
            .setControllerId(2)
            .setThrottleTimeMs(version >= 3 ? 70 : 0)
            .setClusterAuthorizedOperations(onCluster);
    expected
        .brokers()
        .add(new MetadataResponseBroker().setNodeId(2).setHost("host").setPort(9092).setRack("r"));
    EncodedTopics first = new EncodedTopics(version);
    PartitionEncoder encoder =
        new PartitionEncoder(IMAGE.cluster(), TroubledCluster.LISTENER, version);
    for (String name : TroubledCluster.TOPICS) {
      first.add(IMAGE.topics().getTopic(name), encoder, operations);
      expected.topics().add(asKafkaTells(name, version).setTopicAuthorizedOperations(operations));
    }
    EncodedTopics second = new EncodedTopics(version);
    for (int i = 0; i < 1_000; i++) {
      String name = NAMES.get(i % NAMES.size()) + i;
      second.addError(Errors.INVALID_TOPIC_EXCEPTION, name, i % 2 == 0, operations);
      expected
          .topics()
          .add(
              new MetadataResponseTopic()
                  .setErrorCode(Errors.INVALID_TOPIC_EXCEPTION.code())
                  .setName(name)
                  .setIsInternal(i % 2 == 0)
                  .setTopicAuthorizedOperations(operations));
    }
    if (version >= 12) {
      second.addError(Errors.UNKNOWN_TOPIC_ID, new Uuid(8, 9));
      expected
          .topics()
          .add(
              new MetadataResponseTopic()
                  .setErrorCode(Errors.UNKNOWN_TOPIC_ID.code())
                  .setName(null)
                  .setTopicId(new Uuid(8, 9)));
    }
    first.append(second);

    MetadataAnswer answer =
        new MetadataAnswer(
            List.of(new Node(2, "host", 9092, "r")), "some-cluster", 2, onCluster, first);
    answer.setThrottleTimeMs(70);

    assertThat(MessageUtil.toByteBufferAccessor(answer, version).buffer())
        .isEqualTo(MessageUtil.toByteBufferAccessor(expected, version).buffer());
  }
}

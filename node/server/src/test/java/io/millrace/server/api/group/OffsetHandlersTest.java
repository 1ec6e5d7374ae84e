package io.millrace.server.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.security.Rights;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class OffsetHandlersTest {

  static IntStream commitVersions() {
    return GroupNode.versions(ApiKeys.OFFSET_COMMIT);
  }

  @ParameterizedTest
  @MethodSource("commitVersions")
  void commitsWhatExistsAndRefusesTheRest(int version) {
    GroupNode node = new GroupNode();
    OffsetCommitResponseData committed =
        node.ask(
            ApiKeys.OFFSET_COMMIT,
            version,
            new OffsetCommitRequestData()
                .setGroupId("readers")
                .setTopics(
                    List.of(
                        topic("orders", GroupNode.ORDERS, version, 0, 9),
                        topic("nowhere", new Uuid(6, 99), version, 0))),
            OffsetCommitResponseData.class);
    List<Errors> errors =
        committed.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .map(partition -> Errors.forCode(partition.errorCode()))
            .toList();
    assertThat(errors)
        .containsExactlyInAnyOrder(
            Errors.NONE,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            version >= 10 ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION);
    for (int fetchVersion = 1; fetchVersion <= 10; fetchVersion++) {
      assertThat(fetch(node, fetchVersion, false)).as("v%s", fetchVersion).containsExactly(41L);
      if (fetchVersion >= 2) {
        assertThat(fetch(node, fetchVersion, true)).as("v%s", fetchVersion).containsExactly(41L);
      }
    }
  }

  private static OffsetCommitRequestData.OffsetCommitRequestTopic topic(
      String name, Uuid id, int version, int... partitions) {
    return new OffsetCommitRequestData.OffsetCommitRequestTopic()
        .setName(version >= 10 ? "" : name)
        .setTopicId(version >= 10 ? id : Uuid.ZERO_UUID)
        .setPartitions(
            IntStream.of(partitions)
                .mapToObj(partition ->
                    new OffsetCommitRequestData.OffsetCommitRequestPartition()
                        .setPartitionIndex(partition)
                        .setCommittedOffset(41)
                        .setCommittedMetadata("here"))
                .toList());
  }

  /// The committed offsets of `orders` partition 0, asked for by name (or id), or among all.
  private static List<Long> fetch(GroupNode node, int version, boolean all) {
    OffsetFetchRequestData body = new OffsetFetchRequestData();
    if (version < 8) {
      body.setGroupId("readers")
          .setTopics(
              all
                  ? null
                  : List.of(
                      new OffsetFetchRequestData.OffsetFetchRequestTopic()
                          .setName("orders")
                          .setPartitionIndexes(List.of(0))));
      return node
          .ask(ApiKeys.OFFSET_FETCH, version, body, OffsetFetchResponseData.class)
          .topics()
          .stream()
          .flatMap(topic -> topic.partitions().stream())
          .map(OffsetFetchResponseData.OffsetFetchResponsePartition::committedOffset)
          .toList();
    }
    OffsetFetchRequestData.OffsetFetchRequestTopics orders =
        new OffsetFetchRequestData.OffsetFetchRequestTopics().setPartitionIndexes(List.of(0));
    if (version >= 10) {
      orders.setTopicId(GroupNode.ORDERS);
    } else {
      orders.setName("orders");
    }
    body.setGroups(
        List.of(
            new OffsetFetchRequestData.OffsetFetchRequestGroup()
                .setGroupId("readers")
                .setTopics(all ? null : List.of(orders))));
    return node
        .ask(ApiKeys.OFFSET_FETCH, version, body, OffsetFetchResponseData.class)
        .groups()
        .getFirst()
        .topics()
        .stream()
        .flatMap(topic -> topic.partitions().stream())
        .map(OffsetFetchResponseData.OffsetFetchResponsePartitions::committedOffset)
        .toList();
  }

  @Test
  void fetchOfAnUnknownTopicIdSaysSo() {
    OffsetFetchResponseData answer =
        new GroupNode()
            .ask(
                ApiKeys.OFFSET_FETCH,
                10,
                new OffsetFetchRequestData()
                    .setGroups(
                        List.of(
                            new OffsetFetchRequestData.OffsetFetchRequestGroup()
                                .setGroupId("readers")
                                .setTopics(
                                    List.of(
                                        new OffsetFetchRequestData.OffsetFetchRequestTopics()
                                            .setTopicId(new Uuid(6, 99))
                                            .setPartitionIndexes(List.of(0)))))),
                OffsetFetchResponseData.class);
    assertThat(
            Errors.forCode(
                answer.groups().getFirst().topics().getFirst().partitions().getFirst().errorCode()))
        .isEqualTo(Errors.UNKNOWN_TOPIC_ID);
  }

  @Test
  void fetchWithAnEpochButNoMemberIdIsOfAnUnknownMember() {
    GroupNode node = new GroupNode();
    node.heartbeat();
    OffsetFetchRequestData.OffsetFetchRequestGroup group =
        new OffsetFetchRequestData.OffsetFetchRequestGroup()
            .setGroupId("modern")
            .setMemberId(null)
            .setMemberEpoch(1)
            .setTopics(null);

    OffsetFetchResponseData answer =
        node.ask(
            ApiKeys.OFFSET_FETCH,
            9,
            new OffsetFetchRequestData().setGroups(List.of(group)),
            OffsetFetchResponseData.class);

    assertThat(Errors.forCode(answer.groups().getFirst().errorCode()))
        .isEqualTo(Errors.UNKNOWN_MEMBER_ID);
  }

  @Test
  void deletesOffsetsOfWhatExists() {
    GroupNode node = new GroupNode();
    node.ask(
        ApiKeys.OFFSET_COMMIT,
        9,
        new OffsetCommitRequestData()
            .setGroupId("readers")
            .setTopics(List.of(topic("orders", GroupNode.ORDERS, 9, 0))),
        OffsetCommitResponseData.class);
    OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection topics =
        new OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection();
    for (String name : List.of("orders", "nowhere")) {
      topics.add(
          new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
              .setName(name)
              .setPartitions(
                  List.of(
                      new OffsetDeleteRequestData.OffsetDeleteRequestPartition()
                          .setPartitionIndex(0))));
    }
    OffsetDeleteResponseData deleted =
        node.ask(
            ApiKeys.OFFSET_DELETE,
            0,
            new OffsetDeleteRequestData().setGroupId("readers").setTopics(topics),
            OffsetDeleteResponseData.class);
    assertThat(deleted.topics().find("orders").partitions().find(0).errorCode()).isZero();
    assertThat(Errors.forCode(deleted.topics().find("nowhere").partitions().find(0).errorCode()))
        .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(fetch(node, 9, true)).isEmpty();
  }

  @Test
  void topicsThatMayNotBeReadAreNotCommitted() {
    Set<String> readable = Set.of("payments");
    GroupNode node =
        new GroupNode(
            Map.of(),
            Rights.of((_, type, name) -> type != ResourceType.TOPIC || readable.contains(name)),
            true);
    OffsetCommitResponseData answer =
        node.ask(
            ApiKeys.OFFSET_COMMIT,
            9,
            new OffsetCommitRequestData()
                .setGroupId("readers")
                .setTopics(List.of(topic("orders", GroupNode.ORDERS, 9, 0))),
            OffsetCommitResponseData.class);
    assertThat(Errors.forCode(answer.topics().getFirst().partitions().getFirst().errorCode()))
        .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
  }
}

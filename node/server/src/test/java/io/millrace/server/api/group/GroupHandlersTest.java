package io.millrace.server.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.security.Authorization;
import io.millrace.security.Rights;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class GroupHandlersTest {

  @TestFactory
  Stream<DynamicTest> everyVersionIsAnswered() {
    GroupNode node = new GroupNode();
    List<DynamicTest> tests = new ArrayList<>();
    for (ApiKeys api : node.table().apis()) {
      for (short version = api.oldestVersion(); version <= api.latestVersion(false); version++) {
        short asked = version;
        tests.add(
            DynamicTest.dynamicTest(
                api + " v" + asked,
                () -> {
                  ApiMessage body = ApiMessageType.fromApiKey(api.id).newRequest();
                  assertThat(node.ask(api, asked, body, ApiMessage.class).apiKey())
                      .isEqualTo(api.id);
                }));
      }
    }
    return tests.stream();
  }

  // ---- finding the coordinator ----

  static IntStream findCoordinatorVersions() {
    return GroupNode.versions(ApiKeys.FIND_COORDINATOR);
  }

  @ParameterizedTest
  @MethodSource("findCoordinatorVersions")
  void coordinatorIsTheLeaderOfTheGroupsPartition(int version) {
    FindCoordinatorResponseData found = find(new GroupNode(), version, (byte) 0, "readers");
    if (version < 4) {
      assertThat(Errors.forCode(found.errorCode())).isEqualTo(Errors.NONE);
      assertThat(found.host() + ":" + found.port()).isEqualTo("broker1:9092");
    } else {
      FindCoordinatorResponseData.Coordinator coordinator = found.coordinators().getFirst();
      assertThat(coordinator.key()).isEqualTo("readers");
      assertThat(coordinator.host() + ":" + coordinator.port()).isEqualTo("broker1:9092");
    }
  }

  @Test
  void offsetsTopicIsMadeWhenAGroupIsFirstLookedFor() {
    GroupNode node = new GroupNode(Map.of(), Authorization.ALLOW_ALL, false);
    assertThat(Errors.forCode(find(node, 3, (byte) 0, "readers").errorCode()))
        .isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    assertThat(node.asked).containsExactly(Topic.GROUP_METADATA_TOPIC_NAME);
  }

  @Test
  void transactionTopicIsMadeWhenATransactionalIdIsFirstLookedFor() {
    GroupNode node = new GroupNode();
    assertThat(Errors.forCode(find(node, 3, (byte) 1, "id").errorCode()))
        .isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    assertThat(node.asked).containsExactly(Topic.TRANSACTION_STATE_TOPIC_NAME);
  }

  @Test
  void coordinatorsThatDoNotExistAreRefusedForGood() {
    GroupNode node = new GroupNode();
    assertThat(
            Errors.forCode(find(node, 5, (byte) 2, "g:t:0").coordinators().getFirst().errorCode()))
        .isEqualTo(Errors.INVALID_REQUEST);
    assertThat(Errors.forCode(find(node, 3, (byte) 9, "x").errorCode()))
        .isEqualTo(Errors.INVALID_REQUEST);
  }

  private static FindCoordinatorResponseData find(
      GroupNode node, int version, byte type, String key) {
    FindCoordinatorRequestData body = new FindCoordinatorRequestData().setKeyType(type);
    if (version < 4) {
      body.setKey(key);
    } else {
      body.setCoordinatorKeys(List.of(key));
    }
    return node.ask(ApiKeys.FIND_COORDINATOR, version, body, FindCoordinatorResponseData.class);
  }

  // ---- classic groups ----

  static IntStream joinVersions() {
    return GroupNode.versions(ApiKeys.JOIN_GROUP);
  }

  @ParameterizedTest
  @MethodSource("joinVersions")
  void classicMemberLives(int version) {
    GroupNode node = new GroupNode();
    JoinGroupResponseData joined = join(node, version, "");
    if (version >= 4) {
      assertThat(Errors.forCode(joined.errorCode())).isEqualTo(Errors.MEMBER_ID_REQUIRED);
      joined = join(node, version, joined.memberId());
    }
    assertThat(Errors.forCode(joined.errorCode())).isEqualTo(Errors.NONE);
    assertThat(joined.leader()).isEqualTo(joined.memberId());
    String member = joined.memberId();
    int syncVersion = Math.min(version, ApiKeys.SYNC_GROUP.latestVersion());
    SyncGroupResponseData synced =
        node.ask(
            ApiKeys.SYNC_GROUP,
            syncVersion,
            new SyncGroupRequestData()
                .setGroupId("readers")
                .setMemberId(member)
                .setGenerationId(joined.generationId())
                .setProtocolType(syncVersion >= 5 ? "consumer" : null)
                .setProtocolName(syncVersion >= 5 ? "range" : null)
                .setAssignments(
                    List.of(
                        new SyncGroupRequestData.SyncGroupRequestAssignment()
                            .setMemberId(member)
                            .setAssignment(new byte[] {7}))),
            SyncGroupResponseData.class);
    assertThat(synced.assignment()).containsExactly(7);
    HeartbeatResponseData alive =
        node.ask(
            ApiKeys.HEARTBEAT,
            Math.min(version, ApiKeys.HEARTBEAT.latestVersion()),
            new HeartbeatRequestData()
                .setGroupId("readers")
                .setMemberId(member)
                .setGenerationId(joined.generationId()),
            HeartbeatResponseData.class);
    assertThat(Errors.forCode(alive.errorCode())).isEqualTo(Errors.NONE);
    assertThat(state(node, Math.min(version, ApiKeys.DESCRIBE_GROUPS.latestVersion())))
        .isEqualTo("Stable");
    assertThat(leave(node, Math.min(version, ApiKeys.LEAVE_GROUP.latestVersion()), member))
        .isEqualTo(Errors.NONE);
    assertThat(state(node, 5)).isEqualTo("Empty");
    assertThat(delete(node)).isEqualTo(Errors.NONE);
    assertThat(
            node.ask(
                    ApiKeys.LIST_GROUPS,
                    5,
                    new ListGroupsRequestData(),
                    ListGroupsResponseData.class)
                .groups())
        .isEmpty();
  }

  private static JoinGroupResponseData join(GroupNode node, int version, String member) {
    JoinGroupRequestProtocolCollection protocols = new JoinGroupRequestProtocolCollection();
    protocols.add(new JoinGroupRequestProtocol().setName("range").setMetadata(new byte[0]));
    JoinGroupRequestData body =
        new JoinGroupRequestData()
            .setGroupId("readers")
            .setMemberId(member)
            .setProtocolType("consumer")
            .setProtocols(protocols)
            .setSessionTimeoutMs(10_000)
            .setRebalanceTimeoutMs(10_000);
    return node.ask(ApiKeys.JOIN_GROUP, version, body, JoinGroupResponseData.class);
  }

  private static String state(GroupNode node, int version) {
    return node.ask(
            ApiKeys.DESCRIBE_GROUPS,
            version,
            new DescribeGroupsRequestData().setGroups(List.of("readers")),
            DescribeGroupsResponseData.class)
        .groups()
        .getFirst()
        .groupState();
  }

  private static Errors leave(GroupNode node, int version, String member) {
    LeaveGroupRequestData body = new LeaveGroupRequestData().setGroupId("readers");
    if (version < 3) {
      body.setMemberId(member);
    } else {
      body.setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId(member)));
    }
    return Errors.forCode(
        node.ask(ApiKeys.LEAVE_GROUP, version, body, LeaveGroupResponseData.class).errorCode());
  }

  private static Errors delete(GroupNode node) {
    return Errors.forCode(
        node.ask(
                ApiKeys.DELETE_GROUPS,
                2,
                new DeleteGroupsRequestData().setGroupsNames(List.of("readers", "readers")),
                DeleteGroupsResponseData.class)
            .results()
            .find("readers")
            .errorCode());
  }

  @Test
  void syncWithoutProtocolIsRefusedFromVersion5() {
    assertThat(
            Errors.forCode(
                new GroupNode()
                    .ask(
                        ApiKeys.SYNC_GROUP,
                        5,
                        new SyncGroupRequestData().setGroupId("readers").setMemberId("m"),
                        SyncGroupResponseData.class)
                    .errorCode()))
        .isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
  }

  // ---- consumer and streams groups ----

  @Test
  void consumerGroupIsAssignedAndDescribed() {
    GroupNode node = new GroupNode();
    ConsumerGroupHeartbeatResponseData joined = node.heartbeat();
    assertThat(Errors.forCode(joined.errorCode())).isEqualTo(Errors.NONE);
    assertThat(joined.assignment().topicPartitions().getFirst().partitions()).hasSize(3);
    ConsumerGroupDescribeResponseData described =
        node.ask(
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            1,
            new ConsumerGroupDescribeRequestData().setGroupIds(List.of("modern")),
            ConsumerGroupDescribeResponseData.class);
    assertThat(described.groups().getFirst().members()).hasSize(1);
  }

  @Test
  void consumerGroupsCanBeSwitchedOff() {
    GroupNode byFeature = new GroupNode();
    byFeature.setFeature("group.version", 0);
    assertThat(Errors.forCode(byFeature.heartbeat().errorCode()))
        .isEqualTo(Errors.UNSUPPORTED_VERSION);
    GroupNode byConfiguration =
        new GroupNode(
            Map.of("group.coordinator.rebalance.protocols", "classic"),
            Authorization.ALLOW_ALL,
            true);
    assertThat(Errors.forCode(byConfiguration.heartbeat().errorCode()))
        .isEqualTo(Errors.UNSUPPORTED_VERSION);
    assertThat(Errors.forCode(streamsHeartbeat(byConfiguration).errorCode()))
        .isEqualTo(Errors.UNSUPPORTED_VERSION);
  }

  @Test
  void internalTopicsOfStreamsAreMadeOnce() {
    GroupNode node = new GroupNode();
    StreamsGroupHeartbeatResponseData joined = streamsHeartbeat(node);
    assertThat(Errors.forCode(joined.errorCode())).isEqualTo(Errors.NONE);
    assertThat(node.asked).containsExactly("app-counts-changelog");
  }

  @Test
  void memberHearsWhyInternalTopicsAreMissing() {
    GroupNode node = new GroupNode();
    node.controllerSays = Errors.POLICY_VIOLATION;
    StreamsGroupHeartbeatResponseData joined = streamsHeartbeat(node);
    assertThat(joined.status())
        .extracting(StreamsGroupHeartbeatResponseData.Status::statusDetail)
        .anyMatch(detail -> detail.contains("Creation failed: app-counts-changelog ("));
    int asked = node.asked.size();
    streamsHeartbeat(node);
    assertThat(node.asked).as("not asked for again at once").hasSize(asked);
  }

  @Test
  void internalTopicsOfKafkaHaveNoPlaceInATopology() {
    StreamsGroupHeartbeatRequestData body = streamsJoin();
    body.topology().subtopologies().getFirst().sourceTopics().add(Topic.GROUP_METADATA_TOPIC_NAME);
    assertThat(
            Errors.forCode(
                new GroupNode()
                    .ask(
                        ApiKeys.STREAMS_GROUP_HEARTBEAT,
                        0,
                        body,
                        StreamsGroupHeartbeatResponseData.class)
                    .errorCode()))
        .isEqualTo(Errors.STREAMS_INVALID_TOPOLOGY);
  }

  private static StreamsGroupHeartbeatResponseData streamsHeartbeat(GroupNode node) {
    return node.ask(
        ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, streamsJoin(), StreamsGroupHeartbeatResponseData.class);
  }

  private static StreamsGroupHeartbeatRequestData streamsJoin() {
    return new StreamsGroupHeartbeatRequestData()
        .setGroupId("app")
        .setMemberId(new Uuid(1, 2).toString())
        .setMemberEpoch(0)
        .setRebalanceTimeoutMs(5_000)
        .setProcessId("process")
        .setClientTags(List.of())
        .setActiveTasks(List.of())
        .setStandbyTasks(List.of())
        .setWarmupTasks(List.of())
        .setTopology(
            new StreamsGroupHeartbeatRequestData.Topology()
                .setEpoch(0)
                .setSubtopologies(
                    List.of(
                        new StreamsGroupHeartbeatRequestData.Subtopology()
                            .setSubtopologyId("0")
                            .setSourceTopics(new ArrayList<>(List.of("orders")))
                            .setSourceTopicRegex(List.of())
                            .setRepartitionSinkTopics(List.of())
                            .setRepartitionSourceTopics(List.of())
                            .setCopartitionGroups(List.of())
                            .setStateChangelogTopics(
                                List.of(
                                    new StreamsGroupHeartbeatRequestData.TopicInfo()
                                        .setName("app-counts-changelog")
                                        .setReplicationFactor((short) 1))))));
  }

  // ---- permissions ----

  @Test
  void whoMayNotTouchAGroupIsToldSo() {
    GroupNode node =
        new GroupNode(
            Map.of(),
            Rights.of((_, type, name) -> type != ResourceType.GROUP || name.isEmpty()),
            true);
    assertThat(Errors.forCode(join(node, 9, "").errorCode()))
        .isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
    assertThat(Errors.forCode(node.heartbeat().errorCode()))
        .isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
    assertThat(Errors.forCode(streamsHeartbeat(node).errorCode()))
        .isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
    assertThat(Errors.forCode(find(node, 3, (byte) 0, "readers").errorCode()))
        .isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
    assertThat(delete(node)).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
    assertThat(leave(node, 5, "m")).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
    assertThat(state(node, 5)).isNotEqualTo("Empty");
  }

  @Test
  void memberHearsWhichInternalTopicsItMayNotCreate() {
    GroupNode node =
        new GroupNode(
            Map.of(), Rights.of((operation, _, _) -> operation != AclOperation.CREATE), true);
    assertThat(streamsHeartbeat(node).status())
        .extracting(StreamsGroupHeartbeatResponseData.Status::statusDetail)
        .anyMatch(
            detail -> detail.contains("Unauthorized to CREATE on topics app-counts-changelog."));
    assertThat(node.asked).isEmpty();
  }
}

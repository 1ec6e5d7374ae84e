package io.millrace.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.KafkaDefect;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.junit.jupiter.api.Test;

/// Defects of Kafka's group coordinator.
final class CoordinatorDefectsTest {

  private static final String GROUP = "billing";

  private final TestCluster cluster = new TestCluster();
  private final PlainCoordinator coordinator = new PlainCoordinator(cluster);
  private final GroupClient client = new GroupClient(cluster, coordinator.service);
  private final PlainCoordinator.Load load = coordinator.elect(1);

  @Test
  @KafkaDefect
  void aClockThatJumpsAheadExpiresOffsets() {
    load.complete();
    client.now(client.commit(GROUP, 0, 7));
    cluster.advance(Duration.ofMinutes(11).toMillis());
    assertThat(client.committed(GROUP)).containsEntry(0, 7L);

    coordinator.moveWallClock(Duration.ofDays(8));
    cluster.advance(Duration.ofMinutes(11).toMillis());

    assertThat(client.committed(GROUP)).isEmpty();
  }

  @Test
  @KafkaDefect
  void aClockThatIsSetBackDelaysAssignments() {
    load.complete();
    heartbeat(GROUP, 1, 0);
    coordinator.moveWallClock(Duration.ofHours(-1));
    cluster.advance(20_000);

    heartbeat(GROUP, 2, 0);
    assertThat(describe(GROUP).assignmentEpoch()).isLessThan(describe(GROUP).groupEpoch());

    coordinator.moveWallClock(Duration.ofHours(1));
    heartbeat(GROUP, 3, 0);
    assertThat(describe(GROUP).assignmentEpoch()).isEqualTo(describe(GROUP).groupEpoch());
  }

  @Test
  @KafkaDefect
  void aMemberNeverExpiresAfterAFailedLeave() {
    load.complete();
    heartbeat(GROUP, 1, 0);
    heartbeat("silent", 2, 0);

    cluster.log(0).failNextAppend(Errors.NOT_ENOUGH_REPLICAS);
    assertThat(heartbeat(GROUP, 1, -1)).isNotEqualTo(Errors.NONE);
    cluster.advance(Duration.ofMinutes(5).toMillis());

    assertThat(describe("silent").members()).isEmpty();
    assertThat(describe(GROUP).members()).hasSize(1);
  }

  /// The text of a response includes the names of its fields.
  @Test
  @KafkaDefect
  void descriptionsHaveNoRebalanceReason() {
    load.complete();
    client.joinAlone("classic");
    heartbeat(GROUP, 1, 0);

    assertThat(client.everythingOf(List.of("classic", GROUP)))
        .contains("classic classic Stable", GROUP + " consumer Stable")
        .doesNotContainIgnoringCase("reason", "Adding new member");
  }

  @Test
  @KafkaDefect
  void anOffsetFetchWithAnEpochAndNoMemberIdFails() {
    load.complete();
    heartbeat(GROUP, 1, 0);
    var request =
        new OffsetFetchRequestData.OffsetFetchRequestGroup()
            .setGroupId(GROUP)
            .setMemberId(null)
            .setMemberEpoch(1)
            .setTopics(null);

    var response =
        coordinator.service.fetchOffsets(client.context(ApiKeys.OFFSET_FETCH), request, false);

    assertThatThrownBy(() -> client.now(response))
        .hasRootCauseInstanceOf(NullPointerException.class);
  }

  @Test
  @KafkaDefect
  void aLoadingShardKeepsTheOffsetsOfADeletedTopic() {
    load.replay(
        new OffsetCommitKey().setGroup(GROUP).setTopic("orders"),
        new OffsetCommitValue()
            .setOffset(7)
            .setTopicId(TestCluster.ORDERS)
            .setCommitTimestamp(coordinator.wallMs()));

    coordinator.publish(new RemoveTopicRecord().setTopicId(TestCluster.ORDERS));
    load.complete();
    cluster.advance(Duration.ofMinutes(11).toMillis());

    assertThat(client.committed(GROUP)).containsEntry(0, 7L);
  }

  @Test
  @KafkaDefect
  void anEarlierLoadActivatesTheShard() {
    coordinator.service.onResignation(0, OptionalInt.of(2));
    assertThat(coordinator.elect(3)).isNotSameAs(load);
    assertThat(client.committedError(GROUP)).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);

    load.complete();

    assertThat(client.committedError(GROUP)).isEqualTo(Errors.NONE);
  }

  /// Compaction has removed the record in which the first member released the partition.
  @Test
  @KafkaDefect
  void aCompactedRevocationFailsTheLoad() {
    var assignment =
        new ConsumerGroupCurrentMemberAssignmentValue()
            .setMemberEpoch(5)
            .setAssignedPartitions(
                List.of(
                    new ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions()
                        .setTopicId(TestCluster.ORDERS)
                        .setPartitions(List.of(0))));
    var key = new ConsumerGroupCurrentMemberAssignmentKey().setGroupId(GROUP);
    load.replay(key.duplicate().setMemberId("a"), assignment);

    assertThatThrownBy(() -> load.replay(key.duplicate().setMemberId("b"), assignment))
        .hasStackTraceContaining("still owned at epoch 5");
  }

  private Errors heartbeat(String group, int member, int epoch) {
    var response = client.consumerHeartbeat(group, GroupClient.memberId(member), epoch, List.of());
    return Errors.forCode(client.now(response).errorCode());
  }

  private DescribedGroup describe(String group) {
    var context = client.context(ApiKeys.CONSUMER_GROUP_DESCRIBE);
    return client
        .now(coordinator.service.consumerGroupDescribe(context, List.of(group)))
        .getFirst();
  }
}

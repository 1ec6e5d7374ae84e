package io.millrace.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.group.GroupView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;

/// Loads groups from the log of a replica that has missed compacted records.
final class CompactedGroupsTest {
  private static final String GROUP = "billing";

  private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
  private final TestCluster cluster = new TestCluster();
  private final MemoryLog log =
      cluster.log(Utils.abs(GROUP.hashCode()) % TestCluster.OFFSETS_PARTITIONS);

  @Test
  void loadsAnAssignmentWhoseRevocationWasCompacted() {
    assign("a", 0, 1);
    assign("b", 1);
    assign("a", 0);

    assertThat(load()).extracting(GroupView::members).containsExactly(2);
  }

  @Test
  void omitsAReplacedMemberWhoseTombstonesHaveExpired() {
    assign("a", 0, 1);
    assign("b", 0, 1);

    assertThat(load()).extracting(GroupView::members).containsExactly(1);
  }

  @Test
  void aDeletedGroupStaysDeletedWithoutTheTombstonesOfItsMembers() {
    var offset = new OffsetCommitKey().setGroup(GROUP).setTopic("orders");
    assign("a", 0);
    store(offset, new OffsetCommitValue());
    store(CoordinatorRecord.tombstone(offset));
    store(CoordinatorRecord.tombstone(new ConsumerGroupMetadataKey().setGroupId(GROUP)));

    assertThat(load()).isEmpty();
  }

  @Test
  void aGroupHasTheTypeOfItsLatestRecordAndKeepsItsOffsets() {
    store(
        new GroupMetadataKey().setGroup(GROUP),
        new GroupMetadataValue().setProtocolType("consumer"));
    store(
        new OffsetCommitKey().setGroup(GROUP).setTopic("orders"),
        new OffsetCommitValue().setOffset(7));
    store(new StreamsGroupMetadataKey().setGroupId(GROUP), new StreamsGroupMetadataValue());
    assign("a", 0);

    assertThat(load()).extracting(GroupView::type).containsExactly("consumer");
    assertThat(new GroupClient(cluster).committed(GROUP)).isEqualTo(Map.of(0, 7L));
  }

  @Test
  void groupsAreVisibleIfTheLogEndsAtASnapshotInterval() {
    for (int i = 0; log.logEndOffset() < 16_384; i++) {
      assign("member-" + i % 600, i % 600);
    }

    assertThat(load()).extracting(GroupView::members).containsExactly(600);
  }

  @Test
  void aStreamsGroupKeepsItsAssignment() {
    var subtopology =
        new StreamsGroupHeartbeatRequestData.Subtopology()
            .setSubtopologyId("0")
            .setSourceTopics(List.of("orders"));
    var join =
        new StreamsGroupHeartbeatRequestData()
            .setGroupId(GROUP)
            .setMemberId("a")
            .setProcessId("process")
            .setRebalanceTimeoutMs(10_000)
            .setTopology(
                new StreamsGroupHeartbeatRequestData.Topology()
                    .setSubtopologies(List.of(subtopology)))
            .setActiveTasks(List.of())
            .setStandbyTasks(List.of())
            .setWarmupTasks(List.of());
    cluster.with("group.streams.initial.rebalance.delay.ms", 0).start();
    for (int i = 0; i < 2; i++) {
      var _ =
          cluster
              .host()
              .service()
              .streamsGroupHeartbeat(
                  new GroupClient(cluster).context(ApiKeys.STREAMS_GROUP_HEARTBEAT), join);
      cluster.advance(2_000);
    }
    List<GroupView> before = views();
    assertThat(before.getFirst().assigned()).isNotEmpty();

    cluster.stop();

    assertThat(load()).isEqualTo(before);
  }

  private List<GroupView> load() {
    cluster.start().advance(1_000);
    return views();
  }

  private List<GroupView> views() {
    var client = new GroupClient(cluster);
    assertThat(client.committedError(GROUP)).isEqualTo(Errors.NONE);
    var shard =
        new TopicPartition(
            Topic.GROUP_METADATA_TOPIC_NAME, cluster.host().service().partitionFor(GROUP));
    return client.now(cluster.host().list(shard, Set.of(), Set.of())).stream()
        .map(it -> client.now(cluster.host().read(it)))
        .toList();
  }

  private void assign(String member, Integer... partitions) {
    store(
        new ConsumerGroupMemberMetadataKey().setGroupId(GROUP).setMemberId(member),
        new ConsumerGroupMemberMetadataValue().setSubscribedTopicNames(List.of("orders")));
    store(
        new ConsumerGroupCurrentMemberAssignmentKey().setGroupId(GROUP).setMemberId(member),
        new ConsumerGroupCurrentMemberAssignmentValue()
            .setMemberEpoch(5)
            .setAssignedPartitions(
                List.of(
                    new ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions()
                        .setTopicId(new Uuid(1, 1))
                        .setPartitions(List.of(partitions)))));
  }

  private void store(ApiMessage key, ApiMessage value) {
    store(
        CoordinatorRecord.record(
            key, new ApiMessageAndVersion(value, value.highestSupportedVersion())));
  }

  private void store(CoordinatorRecord record) {
    log.store(
        MemoryRecords.withRecords(
            Compression.NONE,
            new SimpleRecord(1, serde.serializeKey(record), serde.serializeValue(record))));
  }
}

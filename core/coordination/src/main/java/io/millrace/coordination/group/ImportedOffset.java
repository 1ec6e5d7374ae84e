package io.millrace.coordination.group;

import io.millrace.peer.WireTags;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;

/// An offset that a group has committed in another cluster, or before a deletion or reset.
///
/// @param leaderEpoch -1 if unknown
public record ImportedOffset(
    String group, TopicIdPartition partition, long offset, int leaderEpoch, String metadata) {

  CoordinatorRecord toCopyRecord(long nowMs) {
    CoordinatorRecord record = toRecord(nowMs);
    record
        .value()
        .message()
        .unknownTaggedFields()
        .add(new RawTaggedField(WireTags.COPIED_OFFSET, new byte[0]));
    return record;
  }

  CoordinatorRecord toRecord(long nowMs) {
    return GroupCoordinatorRecordHelpers.newOffsetCommitRecord(
        group,
        partition.topic(),
        partition.partition(),
        new OffsetAndMetadata(
            offset,
            leaderEpoch < 0 ? OptionalInt.empty() : OptionalInt.of(leaderEpoch),
            metadata,
            nowMs,
            OptionalLong.empty(),
            partition.topicId()));
  }

  /// A group's offsets, without topic ids and leader epochs. On the shard's loop.
  static List<ImportedOffset> of(GroupCoordinatorShard shard, String group, long committedOffset) {
    try {
      return shard
          .fetchOffsets(
              new OffsetFetchRequestGroup().setGroupId(group).setTopics(null), committedOffset)
          .topics()
          .stream()
          .flatMap(topic ->
              topic.partitions().stream()
                  .filter(partition -> partition.committedOffset() >= 0)
                  .map(partition ->
                      new ImportedOffset(
                          group,
                          new TopicIdPartition(
                              Uuid.ZERO_UUID, partition.partitionIndex(), topic.name()),
                          partition.committedOffset(),
                          -1,
                          Objects.requireNonNullElse(partition.metadata(), ""))))
          .toList();
    } catch (ApiException _) {
      // A share group stores its offsets elsewhere.
      return List.of();
    }
  }

  /// Whether the offset was committed for this topic id, or without one. On the shard's loop.
  boolean mayBelongTo(Uuid topicId, GroupCoordinatorShard shard, long committedOffset) {
    var topic =
        new OffsetFetchRequestTopics()
            .setName(partition.topic())
            .setTopicId(topicId)
            .setPartitionIndexes(List.of(partition.partition()));
    var request = new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.of(topic));
    return shard
            .fetchOffsets(request, committedOffset)
            .topics()
            .getFirst()
            .partitions()
            .getFirst()
            .committedOffset()
        >= 0;
  }

  /// As [#of], for all groups of the shard.
  static Stream<ImportedOffset> ofAll(GroupCoordinatorShard shard, long committedOffset) {
    return shard.listGroups(List.of(), List.of(), committedOffset).stream()
        .flatMap(group -> of(shard, group.groupId(), committedOffset).stream());
  }
}

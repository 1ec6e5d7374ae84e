package io.millrace.coordination.group;

import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;

/// An offset that a group has committed in another cluster.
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
        .add(new RawTaggedField(CopiedOffsets.TAG, new byte[0]));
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
}

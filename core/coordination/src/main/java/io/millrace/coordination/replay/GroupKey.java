package io.millrace.coordination.replay;

import static org.apache.kafka.common.GroupType.CLASSIC;
import static org.apache.kafka.common.GroupType.CONSUMER;
import static org.apache.kafka.common.GroupType.SHARE;
import static org.apache.kafka.common.GroupType.STREAMS;

import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupPartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyKey;
import org.jspecify.annotations.Nullable;

/// The group whose state a record describes.
///
/// @param isGroupEpoch whether the record has the group's epoch. Its tombstone deletes the group.
record GroupKey(GroupType type, String group, boolean isGroupEpoch) {
  /// Null for offsets, and for the records of other coordinators.
  static @Nullable GroupKey of(ApiMessage key) {
    return switch (key) {
      case OffsetCommitKey _ -> null;
      case GroupMetadataKey it -> new GroupKey(CLASSIC, it.group(), true);
      case ConsumerGroupMetadataKey it -> new GroupKey(CONSUMER, it.groupId(), true);
      case ConsumerGroupMemberMetadataKey it -> new GroupKey(CONSUMER, it.groupId(), false);
      case ConsumerGroupTargetAssignmentMetadataKey it ->
          new GroupKey(CONSUMER, it.groupId(), false);
      case ConsumerGroupTargetAssignmentMemberKey it -> new GroupKey(CONSUMER, it.groupId(), false);
      case ConsumerGroupCurrentMemberAssignmentKey it ->
          new GroupKey(CONSUMER, it.groupId(), false);
      case ConsumerGroupPartitionMetadataKey it -> new GroupKey(CONSUMER, it.groupId(), false);
      case ConsumerGroupRegularExpressionKey it -> new GroupKey(CONSUMER, it.groupId(), false);
      case ShareGroupMetadataKey it -> new GroupKey(SHARE, it.groupId(), true);
      case ShareGroupMemberMetadataKey it -> new GroupKey(SHARE, it.groupId(), false);
      case ShareGroupTargetAssignmentMetadataKey it -> new GroupKey(SHARE, it.groupId(), false);
      case ShareGroupTargetAssignmentMemberKey it -> new GroupKey(SHARE, it.groupId(), false);
      case ShareGroupCurrentMemberAssignmentKey it -> new GroupKey(SHARE, it.groupId(), false);
      case ShareGroupStatePartitionMetadataKey it -> new GroupKey(SHARE, it.groupId(), false);
      case StreamsGroupMetadataKey it -> new GroupKey(STREAMS, it.groupId(), true);
      case StreamsGroupMemberMetadataKey it -> new GroupKey(STREAMS, it.groupId(), false);
      case StreamsGroupTargetAssignmentMetadataKey it -> new GroupKey(STREAMS, it.groupId(), false);
      case StreamsGroupTargetAssignmentMemberKey it -> new GroupKey(STREAMS, it.groupId(), false);
      case StreamsGroupCurrentMemberAssignmentKey it -> new GroupKey(STREAMS, it.groupId(), false);
      case StreamsGroupTopologyKey it -> new GroupKey(STREAMS, it.groupId(), false);
      default -> null;
    };
  }
}

package io.millrace.coordination.group.budget;

import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyKey;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/// The estimated heap that a group keeps for one record of its membership; 0 for a tombstone.
record RecordSize(String group, long bytes) {

  /// The content of a record determines how much larger it is on the heap than in the log.
  private enum Content {
    /// A classic group changes without records, so it is measured directly.
    CLASSIC(0, 0),
    GROUP(1_200, 1),
    NAMES(400, 5),
    PARTITIONS(400, 18),
    /// Includes the state in the share coordinators, which is spread over the same brokers.
    SHARE_STATE(400, 150);

    private final int fixedBytes;
    private final int expansion;

    Content(int fixedBytes, int expansion) {
      this.fixedBytes = fixedBytes;
      this.expansion = expansion;
    }
  }

  /// Null for offsets, and for records that only set a field of their group.
  static @Nullable RecordSize of(CoordinatorRecord record) {
    ApiMessageAndVersion value = record.value();
    return switch (record.key()) {
      case GroupMetadataKey key -> of(key.group(), value, Content.CLASSIC);
      case ConsumerGroupMetadataKey key -> of(key.groupId(), value, Content.GROUP);
      case ConsumerGroupMemberMetadataKey key -> of(key.groupId(), value, Content.NAMES);
      case ConsumerGroupTargetAssignmentMemberKey key ->
          of(key.groupId(), value, Content.PARTITIONS);
      case ConsumerGroupCurrentMemberAssignmentKey key ->
          of(key.groupId(), value, Content.PARTITIONS);
      case ShareGroupMetadataKey key -> of(key.groupId(), value, Content.GROUP);
      case ShareGroupMemberMetadataKey key -> of(key.groupId(), value, Content.NAMES);
      case ShareGroupTargetAssignmentMemberKey key -> of(key.groupId(), value, Content.PARTITIONS);
      case ShareGroupCurrentMemberAssignmentKey key -> of(key.groupId(), value, Content.PARTITIONS);
      case StreamsGroupMetadataKey key -> of(key.groupId(), value, Content.GROUP);
      case StreamsGroupMemberMetadataKey key -> of(key.groupId(), value, Content.NAMES);
      case StreamsGroupTargetAssignmentMemberKey key ->
          of(key.groupId(), value, Content.PARTITIONS);
      case StreamsGroupCurrentMemberAssignmentKey key ->
          of(key.groupId(), value, Content.PARTITIONS);
      case ConsumerGroupRegularExpressionKey key -> of(key.groupId(), value, Content.NAMES);
      case StreamsGroupTopologyKey key -> of(key.groupId(), value, Content.PARTITIONS);
      case ShareGroupStatePartitionMetadataKey key -> of(key.groupId(), value, Content.SHARE_STATE);
      default -> null;
    };
  }

  private static RecordSize of(
      String group, @Nullable ApiMessageAndVersion value, Content content) {
    if (value == null || content == Content.CLASSIC) {
      return new RecordSize(group, 0);
    }
    long serialized = value.message().size(new ObjectSerializationCache(), value.version());
    return new RecordSize(
        group, content.fixedBytes + group.length() + content.expansion * serialized);
  }
}

package io.millrace.coordination.group;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;

/// A group as its coordinator has it: for monitoring.
///
/// @param type such as `classic` or `consumer`
/// @param protocol that its members speak, such as `consumer` or `connect`; empty for none
/// @param state in Kafka's words: `Stable`, `Empty`, `PreparingRebalance`, `Reconciling` and others
/// @param offsets that it has committed
public record GroupView(
    String id,
    String type,
    String protocol,
    String state,
    Map<TopicPartition, Long> offsets,
    List<Member> memberList) {

  /// @param assigned may include partitions that do not exist
  public record Member(String id, String client, String host, List<TopicPartition> assigned) {}

  public int members() {
    return memberList.size();
  }

  /// Members of a share group own no partitions.
  public List<TopicPartition> assigned() {
    return GroupType.parse(type) == GroupType.SHARE
        ? List.of()
        : memberList.stream().flatMap(it -> it.assigned.stream()).toList();
  }

  /// All groups of a shard, as of what is committed. On the shard's loop.
  static List<GroupView> of(GroupCoordinatorShard shard, long committedOffset) {
    return shard.listGroups(List.of(), List.of(), committedOffset).stream()
        .map(group -> of(shard, group, committedOffset))
        .toList();
  }

  static GroupView of(GroupCoordinatorShard shard, ListedGroup group, long committedOffset) {
    return new GroupView(
        group.groupId(),
        group.groupType(),
        group.protocolType(),
        group.groupState(),
        offsets(shard, group, committedOffset),
        Assignments.of(shard, group, committedOffset));
  }

  private static Map<TopicPartition, Long> offsets(
      GroupCoordinatorShard shard, ListedGroup group, long committedOffset) {
    OffsetFetchRequestGroup all =
        new OffsetFetchRequestGroup().setGroupId(group.groupId()).setTopics(null);
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    OffsetFetchResponseGroup answer;
    try {
      answer = shard.fetchOffsets(all, committedOffset);
    } catch (ApiException e) {
      // A share group keeps its place elsewhere, and a dead one has none.
      return offsets;
    }
    answer
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(partition -> {
                  if (partition.committedOffset() >= 0) {
                    offsets.put(
                        new TopicPartition(topic.name(), partition.partitionIndex()),
                        partition.committedOffset());
                  }
                }));
    return offsets;
  }
}

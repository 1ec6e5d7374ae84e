package io.millrace.coordination.group;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
/// @param assigned to its members; may include partitions that do not exist
public record GroupView(
    String id,
    String type,
    String protocol,
    String state,
    Map<TopicPartition, Long> offsets,
    int members,
    List<TopicPartition> assigned) {

  /// All groups of a shard, as of what is committed. On the shard's loop.
  static List<GroupView> of(GroupCoordinatorShard shard, long committedOffset) {
    List<GroupView> groups = new ArrayList<>();
    for (ListedGroup group : shard.listGroups(List.of(), List.of(), committedOffset)) {
      List<List<TopicPartition>> members = Assignments.of(shard, group, committedOffset);
      groups.add(
          new GroupView(
              group.groupId(),
              group.groupType(),
              group.protocolType(),
              group.groupState(),
              offsets(shard, group, committedOffset),
              members.size(),
              members.stream().flatMap(List::stream).toList()));
    }
    return groups;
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

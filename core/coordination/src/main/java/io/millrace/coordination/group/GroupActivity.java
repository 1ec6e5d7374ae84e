package io.millrace.coordination.group;

import io.millrace.metadata.link.LinkedTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupShardBridge;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;

/// The use of a group by this cluster's clients, as opposed to links.
///
/// @param protocol empty unless the group has had members, or is a share group
/// @param assignmentEpoch of a share group; 0 for other groups
/// @param commits the committed offsets that are not copies
/// @param copies the other offsets; empty unless the group has members
/// @param assignedTopics the topics that its members consume
/// @param copiedTopics the topics of which it has copies
/// @param subscribedTopics all that its members subscribe to or consume, even after [#within]
/// @param workerMembers the members that have the client id of a worker
public record GroupActivity(
    String id,
    String protocol,
    int members,
    int assignmentEpoch,
    List<ClientCommit> commits,
    List<ClientCommit> copies,
    List<String> assignedTopics,
    List<String> copiedTopics,
    List<String> subscribedTopics,
    int workerMembers) {

  public static final String SHARE = "share";

  /// @param leaderEpoch -1 if the client sent none, as in a reset
  /// @param lastCopy the offset that a link had copied before; -1 if unknown
  public record ClientCommit(
      TopicPartition partition, long offset, int leaderEpoch, String metadata, long lastCopy) {}

  /// With only the commits of these topics.
  public GroupActivity within(Set<String> topics) {
    return new GroupActivity(
        id,
        protocol,
        members,
        assignmentEpoch,
        commits.stream().filter(it -> topics.contains(it.partition.topic())).toList(),
        copies.stream().filter(it -> topics.contains(it.partition.topic())).toList(),
        assignedTopics.stream().filter(topics::contains).toList(),
        copiedTopics.stream().filter(topics::contains).toList(),
        subscribedTopics,
        workerMembers);
  }

  /// After [#within]: disregards the present and past members that consume only other topics.
  public GroupActivity withoutOtherMembers() {
    return protocol.equals(SHARE) || !assignedTopics.isEmpty()
        ? this
        : new GroupActivity(
            id,
            commits.isEmpty() ? "" : protocol,
            0,
            assignmentEpoch,
            commits,
            copies,
            assignedTopics,
            copiedTopics,
            subscribedTopics,
            workerMembers);
  }

  /// On the shard's loop. Includes changes that are not replicated yet.
  static List<GroupActivity> of(GroupCoordinatorShard shard, CopiedOffsets copies) {
    List<GroupActivity> groups = new ArrayList<>();
    for (ListedGroup group : shard.listGroups(List.of(), List.of(), Long.MAX_VALUE)) {
      String id = group.groupId();
      boolean share = GroupType.parse(group.groupType()) == GroupType.SHARE;
      var assignments = Assignments.of(shard, group, Long.MAX_VALUE);
      int members = assignments.size();
      List<ClientCommit> copied = share ? List.of() : commits(shard, id, copies, true);
      List<String> assigned =
          assignments.stream()
              .flatMap(it -> it.assigned().stream())
              .map(TopicPartition::topic)
              .distinct()
              .toList();
      groups.add(
          new GroupActivity(
              id,
              group.protocolType(),
              members,
              share
                  ? shard
                      .shareGroupDescribe(List.of(id), Long.MAX_VALUE)
                      .getFirst()
                      .assignmentEpoch()
                  : 0,
              share ? List.of() : commits(shard, id, copies, false),
              members == 0 ? List.of() : copied,
              assigned,
              copied.stream().map(it -> it.partition.topic()).distinct().toList(),
              Stream.concat(
                      assigned.stream(),
                      Assignments.subscribedTopics(GroupShardBridge.of(shard).findGroup(id))
                          .stream())
                  .distinct()
                  .toList(),
              (int) assignments.stream().filter(it -> LinkedTopic.isWorker(it.client())).count()));
    }
    return groups;
  }

  private static List<ClientCommit> commits(
      GroupCoordinatorShard shard, String group, CopiedOffsets copies, boolean copied) {
    List<ClientCommit> commits = new ArrayList<>();
    var all = new OffsetFetchRequestGroup().setGroupId(group).setTopics(null);
    for (var topic : shard.fetchOffsets(all, Long.MAX_VALUE).topics()) {
      for (var partition : topic.partitions()) {
        var id = new TopicPartition(topic.name(), partition.partitionIndex());
        if (GroupShardBridge.of(shard).offset(group, id.topic(), id.partition())
                instanceof OffsetAndMetadata stored
            && stored.committedOffset >= 0
            && copies.isCopy(group, id, stored.committedOffset) == copied) {
          commits.add(
              new ClientCommit(
                  id,
                  stored.committedOffset,
                  stored.leaderEpoch.orElse(-1),
                  stored.metadata,
                  copies.lastCopy(group, id)));
        }
      }
    }
    return commits;
  }
}

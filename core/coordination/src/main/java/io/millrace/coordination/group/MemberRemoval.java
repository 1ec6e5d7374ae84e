package io.millrace.coordination.group;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;

/// Removes the members of a classic or consumer group, as `removeMembersFromConsumerGroup` does.
record MemberRemoval(String groupId, List<String> memberIds) {

  /// On the shard's loop.
  static MemberRemoval of(GroupCoordinatorShard shard, GroupView group) {
    List<String> id = List.of(group.id());
    Stream<String> members =
        switch (GroupType.parse(group.type())) {
          case CLASSIC ->
              shard
                  .describeGroups(Assignments.DESCRIBE, id, Long.MAX_VALUE)
                  .getFirst()
                  .members()
                  .stream()
                  .map(member -> member.memberId());
          case CONSUMER ->
              shard.consumerGroupDescribe(id, Long.MAX_VALUE).getFirst().members().stream()
                  .map(member -> member.memberId());
          case STREAMS, SHARE, UNKNOWN -> Stream.empty();
        };
    return new MemberRemoval(group.id(), members.sorted().toList());
  }

  CompletableFuture<Void> apply(GroupCoordinator coordinator) {
    if (memberIds.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    var request =
        new LeaveGroupRequestData()
            .setGroupId(groupId)
            .setMembers(
                memberIds.stream()
                    .map(id ->
                        new MemberIdentity()
                            .setMemberId(id)
                            .setReason("the group's offsets are rewound"))
                    .toList());
    return coordinator
        .leaveGroup(Assignments.DESCRIBE, request)
        .thenAccept(response -> Errors.forCode(response.errorCode()).maybeThrow());
  }
}

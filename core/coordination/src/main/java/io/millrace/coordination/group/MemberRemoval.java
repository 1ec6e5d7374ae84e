package io.millrace.coordination.group;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/// Removes the members of a classic or consumer group, as `removeMembersFromConsumerGroup` does.
record MemberRemoval(String groupId, List<String> memberIds) {

  static MemberRemoval of(GroupView group) {
    GroupType type = GroupType.parse(group.type());
    return new MemberRemoval(
        group.id(),
        type == GroupType.CLASSIC || type == GroupType.CONSUMER
            ? group.memberList().stream().map(GroupView.Member::id).sorted().toList()
            : List.of());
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

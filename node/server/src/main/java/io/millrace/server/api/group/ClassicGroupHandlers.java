package io.millrace.server.api.group;

import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// The APIs of the classic rebalance protocol.
record ClassicGroupHandlers(Groups groups) {
  private static final int FIRST_WITH_PROTOCOL = 5;
  private static final int FIRST_WITH_MEMBER_LIST = 3;
  private static final int FIRST_WITH_OPERATIONS = 3;

  /// JoinGroup: membership in a classic group; answered when the rebalance has gathered its
  /// members. A member without an id is handed one to come back with from version 4 on (the
  /// service's doing).
  void join(Request request, JoinGroupRequestData body, Responder out) {
    groups.require(request, AclOperation.READ, body.groupId());
    Groups.answer(
        groups.coordinator().joinGroup(request.context(), body, BufferSupplier.NO_CACHING),
        out,
        response -> new JoinGroupResponse(response, request.version()).data());
  }

  /// SyncGroup: the leader of a classic group hands in the assignment, everybody takes theirs.
  /// Protocol type and name must be there from version 5 on.
  void sync(Request request, SyncGroupRequestData body, Responder out) {
    if (request.version() >= FIRST_WITH_PROTOCOL
        && (body.protocolType() == null || body.protocolName() == null)) {
      throw Errors.INCONSISTENT_GROUP_PROTOCOL.exception();
    }
    groups.require(request, AclOperation.READ, body.groupId());
    Groups.answer(
        groups.coordinator().syncGroup(request.context(), body, BufferSupplier.NO_CACHING),
        out,
        response -> response);
  }

  /// Heartbeat: a member of a classic group is alive, and hears of rebalances.
  void heartbeat(Request request, HeartbeatRequestData body, Responder out) {
    groups.require(request, AclOperation.READ, body.groupId());
    Groups.answer(
        groups.coordinator().heartbeat(request.context(), body), out, response -> response);
  }

  /// LeaveGroup: one member leaves (up to version 2), or a list of them, which may be named by
  /// their static ids (from 3 on).
  void leave(Request request, LeaveGroupRequestData body, Responder out) {
    groups.require(request, AclOperation.READ, body.groupId());
    Groups.answer(
        groups.coordinator().leaveGroup(request.context(), normalized(request, body)),
        out,
        response -> new LeaveGroupResponse(response, request.version()).data());
  }

  private static LeaveGroupRequestData normalized(Request request, LeaveGroupRequestData body) {
    if (request.version() >= FIRST_WITH_MEMBER_LIST) {
      return body;
    }
    return new LeaveGroupRequestData()
        .setGroupId(body.groupId())
        .setMembers(List.of(new MemberIdentity().setMemberId(body.memberId())));
  }

  /// DescribeGroups: classic groups with their members. What the caller may do with each is told
  /// from version 3 on.
  void describe(Request request, DescribeGroupsRequestData body, Responder out) {
    List<DescribedGroup> answers = new ArrayList<>();
    List<String> allowed =
        groups.allowed(
            request,
            AclOperation.DESCRIBE,
            body.groups(),
            group ->
                answers.add(
                    DescribeGroupsResponse.groupError(group, Errors.GROUP_AUTHORIZATION_FAILED)));
    boolean operations =
        body.includeAuthorizedOperations() && request.version() >= FIRST_WITH_OPERATIONS;
    Groups.answer(
        groups.coordinator().describeGroups(request.context(), allowed),
        out,
        described -> {
          for (DescribedGroup group : described) {
            if (operations && group.errorCode() == Errors.NONE.code()) {
              group.setAuthorizedOperations(groups.operations(request, group.groupId()));
            }
            answers.add(group);
          }
          return new DescribeGroupsResponseData().setGroups(answers);
        });
  }
}

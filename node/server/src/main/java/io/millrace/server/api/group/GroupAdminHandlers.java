package io.millrace.server.api.group;

import io.millrace.network.limits.KeyCollisions;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization.Refusal;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// Lists and deletes groups of all types.
record GroupAdminHandlers(Groups groups) {

  /// ListGroups: the groups of the shards that this node serves. Who may describe the cluster sees
  /// all of them, others those that they may describe.
  void list(Request request, ListGroupsRequestData body, Responder out) {
    boolean all =
        groups
            .authorization()
            .allowsOnCluster(request.caller(), AclOperation.DESCRIBE, Refusal.QUIET);
    Groups.answer(
        groups.coordinator().listGroups(request.context(), body),
        out,
        response ->
            all
                ? response
                : response.setGroups(
                    response.groups().stream()
                        .filter(group ->
                            groups.allows(
                                request, AclOperation.DESCRIBE, group.groupId(), Refusal.QUIET))
                        .toList()));
  }

  /// DeleteGroups: empty groups, with their offsets.
  void delete(Request request, DeleteGroupsRequestData body, Responder out) {
    if (KeyCollisions.among(body.groupsNames())) {
      throw new InvalidRequestException("Too many group ids have the same hash code.");
    }
    List<String> refused = new ArrayList<>();
    List<String> allowed =
        groups.allowed(request, AclOperation.DELETE, body.groupsNames(), refused::add);
    Groups.answer(
        groups.coordinator().deleteGroups(request.context(), allowed, BufferSupplier.NO_CACHING),
        out,
        results -> {
          for (String group : refused) {
            results.add(
                new DeletableGroupResult()
                    .setGroupId(group)
                    .setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code()));
          }
          return new DeleteGroupsResponseData().setResults(results);
        });
  }
}

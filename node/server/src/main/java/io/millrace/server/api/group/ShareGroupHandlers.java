package io.millrace.server.api.group;

import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.server.api.TopicCreation;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;

/// ShareGroupHeartbeat and ShareGroupDescribe (KIP-932).
record ShareGroupHandlers(Groups groups, TopicCreation creation) {
  private static final int MAX_MEMBER_ID_LENGTH = 36;

  void heartbeat(Request request, ShareGroupHeartbeatRequestData body, Responder out) {
    admit(request, AclOperation.READ, body.groupId());
    if (body.memberId().isEmpty() || body.memberId().length() > MAX_MEMBER_ID_LENGTH) {
      throw new InvalidRequestException("The member id must have 1 to 36 characters.");
    }
    if (body.subscribedTopicNames() != null
        && !mayDescribe(request, body.subscribedTopicNames().stream())) {
      throw Errors.TOPIC_AUTHORIZATION_FAILED.exception();
    }
    ensureStateTopic(request);
    Groups.answer(
        groups.coordinator().shareGroupHeartbeat(request.context(), body),
        out,
        response -> response);
  }

  void describe(Request request, ShareGroupDescribeRequestData body, Responder out) {
    groups.cluster().requireShareGroups();
    var response = new ShareGroupDescribeResponseData();
    List<String> allowed =
        groups.allowed(
            request,
            AclOperation.DESCRIBE,
            body.groupIds(),
            group -> response.groups().add(refused(group, Errors.GROUP_AUTHORIZATION_FAILED)));
    Groups.answer(
        groups.coordinator().shareGroupDescribe(request.context(), allowed),
        out,
        described -> {
          described.forEach(group ->
              response.groups().add(visible(request, group, body.includeAuthorizedOperations())));
          return response;
        });
  }

  private DescribedGroup visible(Request request, DescribedGroup group, boolean operations) {
    Stream<String> topics =
        group.members().stream()
            .flatMap(member -> member.assignment().topicPartitions().stream())
            .map(topic -> topic.topicName());
    if (!mayDescribe(request, topics)) {
      return refused(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED);
    }
    if (operations && group.errorCode() == Errors.NONE.code()) {
      group.setAuthorizedOperations(groups.operations(request, group.groupId()));
    }
    return group;
  }

  private static DescribedGroup refused(String group, Errors error) {
    return new DescribedGroup()
        .setGroupId(group)
        .setErrorCode(error.code())
        .setErrorMessage(error.message());
  }

  private boolean mayDescribe(Request request, Stream<String> topics) {
    return topics
        .distinct()
        .allMatch(topic -> groups.allowsTopic(request, AclOperation.DESCRIBE, topic));
  }

  void admit(Request request, AclOperation operation, String group) {
    groups.cluster().requireShareGroups();
    groups.require(request, operation, group);
  }

  /// The group coordinator retries its state requests until the topic exists.
  void ensureStateTopic(Request request) {
    if (groups.cluster().image().topics().getTopic(Topic.SHARE_GROUP_STATE_TOPIC_NAME) == null) {
      creation.createInternal(request, Topic.SHARE_GROUP_STATE_TOPIC_NAME);
    }
  }
}

package io.millrace.server.api.group;

import io.millrace.admin.text.ClientPatterns;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The APIs of the consumer rebalance protocol.
record ConsumerGroupHandlers(Groups groups) {

  /// ConsumerGroupHeartbeat (KIP-848): membership in a consumer group, and the assignment, in one.
  void heartbeat(Request request, ConsumerGroupHeartbeatRequestData body, Responder out) {
    groups.requireConsumerGroups();
    groups.require(request, AclOperation.READ, body.groupId());
    if (body.subscribedTopicRegex() != null) {
      ClientPatterns.check(body.subscribedTopicRegex());
    }
    if (body.subscribedTopicNames() != null) {
      Set<String> topics = new LinkedHashSet<>(body.subscribedTopicNames());
      if (!groups.mayDescribe(request, topics)) {
        out.respond(
            new ConsumerGroupHeartbeatResponseData()
                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
        return;
      }
    }
    Groups.answer(
        groups
            .coordinator()
            .consumerGroupHeartbeat(request.context(), body)
            .thenCompose(response ->
                groups
                    .heartbeatError(
                        request, body.groupId(), body.memberEpoch(), response.errorCode())
                    .thenApply(response::setErrorCode)),
        out,
        response -> response);
  }

  /// ConsumerGroupDescribe (KIP-848): consumer groups with members, subscriptions and assignments.
  /// A group that is assigned topics which the caller may not see is not shown.
  void describe(Request request, ConsumerGroupDescribeRequestData body, Responder out) {
    groups.requireConsumerGroups();
    List<DescribedGroup> answers = new ArrayList<>();
    List<String> allowed =
        groups.allowed(
            request,
            AclOperation.DESCRIBE,
            body.groupIds(),
            group ->
                answers.add(
                    new DescribedGroup()
                        .setGroupId(group)
                        .setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code())));
    Groups.answer(
        groups.coordinator().consumerGroupDescribe(request.context(), allowed),
        out,
        described -> {
          for (DescribedGroup group : described) {
            answers.add(visible(request, group, body.includeAuthorizedOperations()));
          }
          return new ConsumerGroupDescribeResponseData().setGroups(answers);
        });
  }

  private DescribedGroup visible(Request request, DescribedGroup group, boolean operations) {
    Set<String> topics = new LinkedHashSet<>();
    group.members().stream()
        .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
        .map(Assignment::topicPartitions)
        .flatMap(List::stream)
        .map(TopicPartitions::topicName)
        .forEach(topics::add);
    if (!groups.mayDescribe(request, topics)) {
      return new DescribedGroup()
          .setGroupId(group.groupId())
          .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
          .setErrorMessage(
              "The group has described topic(s) that the client is not authorized to describe.");
    }
    if (operations && group.errorCode() == Errors.NONE.code()) {
      group.setAuthorizedOperations(groups.operations(request, group.groupId()));
    }
    return group;
  }
}

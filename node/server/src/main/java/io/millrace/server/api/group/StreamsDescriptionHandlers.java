package io.millrace.server.api.group;

import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.protocol.Errors;

/// Reads and updates the descriptions of streams groups.
record StreamsDescriptionHandlers(Groups groups) {

  /// StreamsGroupDescribe (KIP-1071): streams groups with topology, members and tasks. A group
  /// whose topology names topics which the caller may not see is not shown.
  void describe(Request request, StreamsGroupDescribeRequestData body, Responder out) {
    groups.requireStreamsGroups();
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
        groups
            .coordinator()
            .streamsGroupDescribe(request.context(), allowed, body.includeTopologyDescription()),
        out,
        described -> {
          for (DescribedGroup group : described) {
            answers.add(visible(request, group, body.includeAuthorizedOperations()));
          }
          return new StreamsGroupDescribeResponseData().setGroups(answers);
        });
  }

  private DescribedGroup visible(Request request, DescribedGroup group, boolean operations) {
    Set<String> topics = new LinkedHashSet<>();
    if (group.topology() != null) {
      for (Subtopology subtopology : group.topology().subtopologies()) {
        topics.addAll(subtopology.sourceTopics());
        topics.addAll(subtopology.repartitionSinkTopics());
        subtopology.repartitionSourceTopics().stream().map(TopicInfo::name).forEach(topics::add);
        subtopology.stateChangelogTopics().stream().map(TopicInfo::name).forEach(topics::add);
      }
    }
    if (!groups.mayDescribe(request, topics)) {
      return new DescribedGroup()
          .setGroupId(group.groupId())
          .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
          .setErrorMessage(
              "The described group uses topics that the client is not authorized to describe.")
          .setTopology(null);
    }
    if (operations && group.errorCode() == Errors.NONE.code()) {
      group.setAuthorizedOperations(groups.operations(request, group.groupId()));
    }
    return group;
  }

  /// StreamsGroupTopologyDescriptionUpdate: a member of a streams group describes its topology. The
  /// plugin `group.streams.topology.description.plugin.class` keeps the description; without one
  /// the coordinator answers UNSUPPORTED_VERSION.
  void update(
      Request request, StreamsGroupTopologyDescriptionUpdateRequestData body, Responder out) {
    groups.requireStreamsGroups();
    groups.require(request, AclOperation.READ, body.groupId());
    Groups.answer(
        groups.coordinator().streamsGroupTopologyDescriptionUpdate(request.context(), body),
        out,
        response -> response);
  }
}

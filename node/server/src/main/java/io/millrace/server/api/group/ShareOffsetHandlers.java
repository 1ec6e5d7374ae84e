package io.millrace.server.api.group;

import io.millrace.coordination.share.ShareLag;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/// Describes, alters and deletes the start offsets of share groups. Unauthorized topics get an
/// error, and the others go to the coordinator.
record ShareOffsetHandlers(Groups groups, ShareGroupHandlers access) {
  private static final int MAX_DESCRIBED_PARTITIONS = 10_000;
  private static final Errors DENIED = Errors.TOPIC_AUTHORIZATION_FAILED;

  void describe(Request request, DescribeShareGroupOffsetsRequestData body, Responder out) {
    groups.cluster().requireShareGroups();
    var response = new DescribeShareGroupOffsetsResponseData();
    CompletableFuture<?> all = CompletableFuture.completedFuture(response);
    Set<String> seen = new HashSet<>();
    for (var group : body.groups()) {
      if (seen.add(group.groupId())) {
        var one =
            describeGroup(request, group)
                .thenApply(ShareLag::clamp)
                .exceptionally(failure -> failed(group.groupId(), Errors.forException(failure)));
        all = all.thenCombine(one, (_, described) -> response.groups().add(described));
      }
    }
    Groups.answer(all, out, _ -> response);
  }

  private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describeGroup(
      Request request, DescribeShareGroupOffsetsRequestGroup group) {
    if (!groups.allows(request, AclOperation.DESCRIBE, group.groupId())) {
      return CompletableFuture.completedFuture(
          failed(group.groupId(), Errors.GROUP_AUTHORIZATION_FAILED));
    }
    if (group.topics() == null) {
      Predicate<String> visible =
          topic ->
              groups
                  .authorization()
                  .allows(
                      request.caller(),
                      AclOperation.DESCRIBE,
                      ResourceType.TOPIC,
                      topic,
                      Authorization.Refusal.QUIET);
      return groups
          .coordinator()
          .describeShareGroupAllOffsets(request.context(), group)
          .thenApply(all ->
              all.setTopics(
                  all.topics().stream().filter(it -> visible.test(it.topicName())).toList()))
          .thenApply(ShareOffsetHandlers::retriedIfIncomplete);
    }
    var allowed =
        new DescribeShareGroupOffsetsRequestGroup()
            .setGroupId(group.groupId())
            .setTopics(new ArrayList<>());
    List<DescribeShareGroupOffsetsResponseTopic> refused = new ArrayList<>();
    for (var topic : group.topics()) {
      if (groups.allowsTopic(request, AclOperation.DESCRIBE, topic.topicName())) {
        allowed.topics().add(topic.setPartitions(topic.partitions().stream().distinct().toList()));
        continue;
      }
      refused.add(new DescribeShareGroupOffsetsResponseTopic().setTopicName(topic.topicName()));
      for (int index : topic.partitions()) {
        refused
            .getLast()
            .partitions()
            .add(
                new DescribeShareGroupOffsetsResponsePartition()
                    .setPartitionIndex(index)
                    .setStartOffset(-1)
                    .setErrorCode(DENIED.code())
                    .setErrorMessage(DENIED.message()));
      }
    }
    // Each partition costs a request to a share coordinator.
    if (allowed.topics().stream().mapToLong(it -> it.partitions().size()).sum()
        > MAX_DESCRIBED_PARTITIONS) {
      return CompletableFuture.completedFuture(failed(group.groupId(), Errors.INVALID_REQUEST));
    }
    if (!allowed.topics().isEmpty()) {
      access.ensureStateTopic(request);
    }
    return groups
        .coordinator()
        .describeShareGroupOffsets(request.context(), allowed)
        .thenApply(result -> result.setTopics(concat(result.topics(), refused)));
  }

  /// Kafka's admin client omits partitions with an error, so an outage would look like a smaller
  /// lag. After this error it retries.
  private static DescribeShareGroupOffsetsResponseGroup retriedIfIncomplete(
      DescribeShareGroupOffsetsResponseGroup group) {
    boolean incomplete =
        group.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .map(partition -> Errors.forCode(partition.errorCode()))
            .anyMatch(error ->
                error != Errors.UNKNOWN_TOPIC_OR_PARTITION
                    && error.exception() instanceof RetriableException);
    return incomplete ? group.setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code()) : group;
  }

  private static DescribeShareGroupOffsetsResponseGroup failed(String group, Errors error) {
    return new DescribeShareGroupOffsetsResponseGroup()
        .setGroupId(group)
        .setErrorCode(error.code())
        .setErrorMessage(error.message());
  }

  void alter(Request request, AlterShareGroupOffsetsRequestData body, Responder out) {
    access.admit(request, AclOperation.READ, body.groupId());
    var allowed = new AlterShareGroupOffsetsRequestData().setGroupId(body.groupId());
    List<AlterShareGroupOffsetsResponseTopic> refused = new ArrayList<>();
    for (var topic : body.topics()) {
      if (groups.allowsTopic(request, AclOperation.READ, topic.topicName())) {
        allowed.topics().add(topic.duplicate());
        continue;
      }
      refused.add(new AlterShareGroupOffsetsResponseTopic().setTopicName(topic.topicName()));
      for (var partition : topic.partitions()) {
        refused
            .getLast()
            .partitions()
            .add(
                new AlterShareGroupOffsetsResponsePartition()
                    .setPartitionIndex(partition.partitionIndex())
                    .setErrorCode(DENIED.code())
                    .setErrorMessage(DENIED.message()));
      }
    }
    access.ensureStateTopic(request);
    Groups.answer(
        groups.coordinator().alterShareGroupOffsets(request.context(), body.groupId(), allowed),
        out,
        response -> {
          response.responses().addAll(refused);
          return response;
        });
  }

  void delete(Request request, DeleteShareGroupOffsetsRequestData body, Responder out) {
    access.admit(request, AclOperation.DELETE, body.groupId());
    var allowed = new DeleteShareGroupOffsetsRequestData().setGroupId(body.groupId());
    List<DeleteShareGroupOffsetsResponseTopic> refused = new ArrayList<>();
    for (var topic : body.topics()) {
      if (groups.allowsTopic(request, AclOperation.READ, topic.topicName())) {
        allowed.topics().add(topic);
      } else {
        refused.add(
            new DeleteShareGroupOffsetsResponseTopic()
                .setTopicName(topic.topicName())
                .setErrorCode(DENIED.code())
                .setErrorMessage(DENIED.message()));
      }
    }
    Groups.answer(
        groups.coordinator().deleteShareGroupOffsets(request.context(), allowed),
        out,
        response -> response.setResponses(concat(response.responses(), refused)));
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}

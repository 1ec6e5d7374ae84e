package io.millrace.server.api.metadata;

import io.millrace.network.limits.KeyCollisions;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization;
import io.millrace.security.Authorization.Refusal;
import io.millrace.server.api.ClusterView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// DescribeTopicPartitions (KIP-966): topics in the order of their names, a bounded number of
/// partitions at a time, with a cursor to go on from.
///
/// @param maxPartitions `max.request.partition.size.limit`
public record DescribeTopicPartitionsHandler(
    ClusterView cluster, Authorization authorization, int maxPartitions)
    implements ApiHandler<DescribeTopicPartitionsRequestData> {

  @Override
  public void handle(Request request, DescribeTopicPartitionsRequestData body, Responder out) {
    boolean all = body.topics().isEmpty();
    @Nullable Cursor cursor = body.cursor();
    TreeSet<String> names = namesFromCursorOn(body, all, cursor);
    List<DescribeTopicPartitionsResponseTopic> hidden = new ArrayList<>();
    names.removeIf(name -> {
      boolean allowed =
          authorization.allows(
              request.caller(),
              AclOperation.DESCRIBE,
              ResourceType.TOPIC,
              name,
              all ? Refusal.QUIET : Refusal.LOGGED);
      if (!allowed && !all) {
        hidden.add(unauthorized(name));
      }
      return !allowed;
    });
    int limit = Math.max(Math.min(maxPartitions, body.responsePartitionLimit()), 1);
    // Topics that do not exist have no partitions to count.
    List<String> page = names.stream().limit(limit).toList();
    if (KeyCollisions.among(page)) {
      throw new InvalidRequestException("Too many topic names have the same hash code.");
    }
    DescribeTopicPartitionsResponseData response =
        cluster
            .cache()
            .describeTopicResponse(
                page.iterator(),
                request.listenerName(),
                name ->
                    cursor != null && name.equals(cursor.topicName()) ? cursor.partitionIndex() : 0,
                limit,
                all);
    @Nullable String next = page.isEmpty() ? null : names.higher(page.getLast());
    if (next != null && response.nextCursor() == null) {
      response.setNextCursor(
          new DescribeTopicPartitionsResponseData.Cursor().setTopicName(next).setPartitionIndex(0));
    }
    response
        .topics()
        .forEach(topic ->
            topic.setTopicAuthorizedOperations(
                authorization.operations(request.caller(), ResourceType.TOPIC, topic.name())));
    hidden.forEach(response.topics()::mustAdd);
    out.respond(response);
  }

  private TreeSet<String> namesFromCursorOn(
      DescribeTopicPartitionsRequestData body, boolean all, @Nullable Cursor cursor) {
    Collection<String> wanted =
        all
            ? cluster.cache().getAllTopics()
            : body.topics().stream().map(TopicRequest::name).toList();
    TreeSet<String> names = new TreeSet<>(wanted);
    if (cursor == null) {
      return names;
    }
    if (!all && !names.contains(cursor.topicName())) {
      throw new InvalidRequestException(
          "DescribeTopicPartitionsRequest topic list should contain the cursor topic: "
              + cursor.topicName());
    }
    if (cursor.partitionIndex() < 0) {
      throw new InvalidRequestException(
          "DescribeTopicPartitionsRequest cursor partition must be valid: " + cursor);
    }
    return new TreeSet<>(names.tailSet(cursor.topicName(), true));
  }

  /// Tells nothing of the topic, its id least of all.
  private static DescribeTopicPartitionsResponseTopic unauthorized(String name) {
    return new DescribeTopicPartitionsResponseTopic()
        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
        .setName(name)
        .setTopicId(Uuid.ZERO_UUID)
        .setIsInternal(false);
  }
}

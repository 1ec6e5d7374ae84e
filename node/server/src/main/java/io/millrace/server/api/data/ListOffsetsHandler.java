package io.millrace.server.api.data;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.resource.ResourceType;

/// ListOffsets, versions 1 to 11. The first and the last offset are in memory. A search by time may
/// read the log, and belongs on a worker ([#searchesByTime]).
///
/// @param workers go on with searches that have waited for remote storage
public record ListOffsetsHandler(
    ClusterTopics topics, Authorization authorization, Executor workers)
    implements ApiHandler<ListOffsetsRequestData> {

  public static boolean searchesByTime(ListOffsetsRequestData body) {
    for (ListOffsetsTopic topic : body.topics()) {
      for (ListOffsetsPartition asked : topic.partitions()) {
        if (asked.timestamp() >= 0 || asked.timestamp() == ListOffsetsRequest.MAX_TIMESTAMP) {
          return true;
        }
      }
    }
    return false;
  }

  @Override
  public void handle(Request request, ListOffsetsRequestData body, Responder out) {
    List<OffsetLookup> waiting = new ArrayList<>();
    ListOffsetsResponseData response = answer(request.caller(), request.version(), body, waiting);
    if (waiting.isEmpty()) {
      out.respond(response);
    } else {
      long timeoutMs = body.timeoutMs() > 0 ? body.timeoutMs() : waiting.getFirst().remoteWaitMs();
      new RemoteLookups(waiting, request.connection().loop(), workers, response, out)
          .begin(timeoutMs);
    }
  }

  private ListOffsetsResponseData answer(
      Caller caller, short version, ListOffsetsRequestData body, List<OffsetLookup> waiting) {
    Set<TopicPartition> duplicates = duplicates(body);
    ListOffsetsResponseData response = new ListOffsetsResponseData();
    for (ListOffsetsTopic topic : body.topics()) {
      ListOffsetsTopicResponse topicAnswer = new ListOffsetsTopicResponse().setName(topic.name());
      HostedTopic hosted = topics.hosted().topic(topic.name());
      boolean allowed =
          authorization.allows(caller, AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name());
      for (ListOffsetsPartition asked : topic.partitions()) {
        ListOffsetsPartitionResponse answer =
            new ListOffsetsPartitionResponse().setPartitionIndex(asked.partitionIndex());
        Partition partition = hosted == null ? null : hosted.partition(asked.partitionIndex());
        if (!allowed) {
          answer.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        } else if (duplicates.contains(new TopicPartition(topic.name(), asked.partitionIndex()))) {
          answer.setErrorCode(Errors.INVALID_REQUEST.code());
        } else if (!supports(asked.timestamp(), version)) {
          answer.setErrorCode(Errors.UNSUPPORTED_VERSION.code());
        } else if (partition == null) {
          answer.setErrorCode(topics.absent(topic.name(), asked.partitionIndex()).code());
        } else {
          OffsetLookup lookup = new OffsetLookup(partition, asked, body, version, answer);
          if (!lookup.attempt()) {
            waiting.add(lookup);
          }
        }
        topicAnswer.partitions().add(answer);
      }
      response.topics().add(topicAnswer);
    }
    return response;
  }

  private static Set<TopicPartition> duplicates(ListOffsetsRequestData body) {
    Set<TopicPartition> seen = new LinkedHashSet<>();
    Set<TopicPartition> twice = new LinkedHashSet<>();
    for (ListOffsetsTopic topic : body.topics()) {
      for (ListOffsetsPartition partition : topic.partitions()) {
        TopicPartition id = new TopicPartition(topic.name(), partition.partitionIndex());
        if (!seen.add(id)) {
          twice.add(id);
        }
      }
    }
    return twice;
  }

  /// Which special timestamps a version knows.
  private static boolean supports(long timestamp, short version) {
    if (timestamp >= ListOffsetsRequest.EARLIEST_TIMESTAMP) {
      return true;
    }
    if (timestamp == ListOffsetsRequest.MAX_TIMESTAMP) {
      return version >= 7;
    }
    if (timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
      return version >= 8;
    }
    if (timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP) {
      return version >= 9;
    }
    return timestamp == ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP && version >= 11;
  }
}

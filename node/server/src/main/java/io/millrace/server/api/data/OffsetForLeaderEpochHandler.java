package io.millrace.server.api.data;

import io.millrace.log.epoch.EpochEnd;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionQuery;
import io.millrace.security.Authorization;
import io.millrace.security.Authorization.Refusal;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/// OffsetForLeaderEpoch, versions 2 to 4: where a leader epoch ends, so that replicas and consumers
/// find out where their copy leaves the leader's (KIP-101, KIP-320).
public record OffsetForLeaderEpochHandler(ClusterTopics topics, Authorization authorization)
    implements ApiHandler<OffsetForLeaderEpochRequestData> {

  @Override
  public void handle(Request request, OffsetForLeaderEpochRequestData body, Responder out) {
    boolean isBroker =
        authorization.allowsOnCluster(request.caller(), AclOperation.CLUSTER_ACTION, Refusal.QUIET);
    OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
    for (OffsetForLeaderTopic topic : body.topics()) {
      OffsetForLeaderTopicResult result = new OffsetForLeaderTopicResult().setTopic(topic.topic());
      HostedTopic hosted = topics.hosted().topic(topic.topic());
      boolean allowed =
          isBroker
              || authorization.allows(
                  request.caller(), AclOperation.DESCRIBE, ResourceType.TOPIC, topic.topic());
      for (OffsetForLeaderPartition asked : topic.partitions()) {
        result
            .partitions()
            .add(
                allowed
                    ? answer(topic.topic(), hosted, asked)
                    : new EpochEndOffset()
                        .setPartition(asked.partition())
                        .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
      }
      response.topics().add(result);
    }
    out.respond(response);
  }

  private EpochEndOffset answer(
      String topic,
      @org.jspecify.annotations.Nullable HostedTopic hosted,
      OffsetForLeaderPartition asked) {
    EpochEndOffset answer = new EpochEndOffset().setPartition(asked.partition());
    Partition partition = hosted == null ? null : hosted.partition(asked.partition());
    if (partition == null) {
      return answer.setErrorCode(topics.absent(topic, asked.partition()).code());
    }
    PartitionQuery result =
        partition.query(
            asked.currentLeaderEpoch(),
            (log, found) -> {
              EpochEnd end = partition.endOfEpoch(asked.leaderEpoch());
              if (end.endOffset() > log.knownEnd()) {
                found.refuse(Errors.KAFKA_STORAGE_ERROR);
              } else {
                answer.setLeaderEpoch(end.epoch()).setEndOffset(end.endOffset());
              }
            });
    return result.error() == Errors.NONE ? answer : answer.setErrorCode(result.error().code());
  }
}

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
import java.util.ArrayDeque;
import java.util.Queue;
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
public final class OffsetForLeaderEpochHandler
    implements ApiHandler<OffsetForLeaderEpochRequestData> {
  private final ClusterTopics topics;
  private final Authorization authorization;
  private final EpochWait epochWait = new EpochWait();

  private record Lookup(
      Partition partition, OffsetForLeaderPartition asked, EpochEndOffset answer) {}

  public OffsetForLeaderEpochHandler(ClusterTopics topics, Authorization authorization) {
    this.topics = topics;
    this.authorization = authorization;
  }

  @Override
  public void handle(Request request, OffsetForLeaderEpochRequestData body, Responder out) {
    boolean isBroker =
        authorization.allowsOnCluster(request.caller(), AclOperation.CLUSTER_ACTION, Refusal.QUIET);
    OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
    Queue<Lookup> early = new ArrayDeque<>();
    for (OffsetForLeaderTopic topic : body.topics()) {
      OffsetForLeaderTopicResult result = new OffsetForLeaderTopicResult().setTopic(topic.topic());
      HostedTopic hosted = topics.hosted().topic(topic.topic());
      boolean allowed =
          isBroker
              || authorization.allows(
                  request.caller(), AclOperation.DESCRIBE, ResourceType.TOPIC, topic.topic());
      for (OffsetForLeaderPartition asked : topic.partitions()) {
        EpochEndOffset answer = new EpochEndOffset().setPartition(asked.partition());
        result.partitions().add(answer);
        Partition partition = hosted == null ? null : hosted.partition(asked.partition());
        if (!allowed) {
          answer.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        } else if (partition == null) {
          answer.setErrorCode(topics.absent(topic.topic(), asked.partition()).code());
        } else if (!answer(partition, asked, answer) && body.replicaId() < 0) {
          early.add(new Lookup(partition, asked, answer));
        }
      }
      response.topics().add(result);
    }
    epochWait.begin(request.connection().loop(), () -> retry(early), () -> out.respond(response));
  }

  /// Returns whether none is left.
  private static boolean retry(Queue<Lookup> early) {
    while (early.peek() instanceof Lookup it && answer(it.partition, it.asked, it.answer)) {
      early.remove();
    }
    return early.isEmpty();
  }

  /// Returns false if the request's leader epoch is newer than the partition's.
  private static boolean answer(
      Partition partition, OffsetForLeaderPartition asked, EpochEndOffset answer) {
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
    answer.setErrorCode(result.error().code());
    return result.error() != Errors.UNKNOWN_LEADER_EPOCH;
  }
}

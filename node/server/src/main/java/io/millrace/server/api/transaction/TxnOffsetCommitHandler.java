package io.millrace.server.api.transaction;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;

/// TxnOffsetCommit: offsets of a group that count once the producer's transaction is committed.
/// Topics go by id from version 6 on.
record TxnOffsetCommitHandler(Transactions transactions)
    implements ApiHandler<TxnOffsetCommitRequestData> {

  /// Clients before KAFKA-7296 fail on a coordinator that is being loaded.
  private static final int FIRST_WITH_LOADING = 2;

  @Override
  public void handle(Request request, TxnOffsetCommitRequestData body, Responder out) {
    if (!transactions.allows(request, AclOperation.WRITE, body.transactionalId())) {
      throw Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception();
    }
    if (!transactions
        .authorization()
        .allows(request.caller(), AclOperation.READ, ResourceType.GROUP, body.groupId())) {
      throw GroupAuthorizationException.forGroupId(body.groupId());
    }
    boolean byId = TxnOffsetCommitResponse.useTopicIds(request.version());
    TxnOffsetCommitResponse.Builder answers = TxnOffsetCommitResponse.newBuilder(byId);
    List<TxnOffsetCommitRequestTopic> accepted = new ArrayList<>();
    for (TxnOffsetCommitRequestTopic topic : body.topics()) {
      TxnOffsetCommitRequestTopic rest = accept(request, body.groupId(), topic, byId, answers);
      if (!rest.partitions().isEmpty()) {
        accepted.add(rest);
      }
    }
    if (accepted.isEmpty()) {
      out.respond(answers.build().data());
      return;
    }
    transactions
        .groups()
        .commitTransactionalOffsets(
            request.context(), body.duplicate().setTopics(accepted), BufferSupplier.NO_CACHING)
        .whenComplete((response, failure) -> {
          if (failure != null) {
            out.fail(ErrorResponses.unwrap(failure));
          } else {
            out.respond(inWordsOf(request, answers.merge(response).build().data()));
          }
        });
  }

  /// The part of the topic that can be committed, without partitions if nothing of it can be. The
  /// rest is answered.
  private TxnOffsetCommitRequestTopic accept(
      Request request,
      String group,
      TxnOffsetCommitRequestTopic topic,
      boolean byId,
      TxnOffsetCommitResponse.Builder answers) {
    TopicsImage topics = transactions.cluster().image().topics();
    TopicImage known = byId ? topics.getTopic(topic.topicId()) : topics.getTopic(topic.name());
    Uuid id = known == null ? topic.topicId() : known.id();
    String name = known == null ? topic.name() : known.name();
    TxnOffsetCommitRequestTopic accepted =
        new TxnOffsetCommitRequestTopic().setTopicId(id).setName(name);
    boolean allowed =
        (byId && known == null)
            || transactions
                .authorization()
                .allows(request.caller(), AclOperation.READ, ResourceType.TOPIC, name);
    boolean moved = known != null && transactions.cluster().hasMoved(group, name);
    for (TxnOffsetCommitRequestPartition partition : topic.partitions()) {
      if (!allowed) {
        answers.addPartition(
            id, name, partition.partitionIndex(), Errors.TOPIC_AUTHORIZATION_FAILED);
      } else if (known == null) {
        answers.addPartition(
            id,
            name,
            partition.partitionIndex(),
            byId ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION);
      } else if (!known.partitions().containsKey(partition.partitionIndex())) {
        answers.addPartition(
            id, name, partition.partitionIndex(), Errors.UNKNOWN_TOPIC_OR_PARTITION);
      } else if (moved) {
        answers.addPartition(id, name, partition.partitionIndex(), Errors.ILLEGAL_GENERATION);
      } else if (transactions.cluster().fencesCommits(name)) {
        answers.addPartition(
            id, name, partition.partitionIndex(), Errors.COORDINATOR_NOT_AVAILABLE);
      } else {
        accepted.partitions().add(partition);
      }
    }
    return accepted;
  }

  private static TxnOffsetCommitResponseData inWordsOf(
      Request request, TxnOffsetCommitResponseData response) {
    if (request.version() < FIRST_WITH_LOADING) {
      for (var topic : response.topics()) {
        for (var partition : topic.partitions()) {
          if (partition.errorCode() == Errors.COORDINATOR_LOAD_IN_PROGRESS.code()) {
            partition.setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code());
          }
        }
      }
    }
    return response;
  }
}

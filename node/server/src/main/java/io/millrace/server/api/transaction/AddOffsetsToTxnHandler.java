package io.millrace.server.api.transaction;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.common.TransactionVersion;

/// AddOffsetsToTxn: a client is about to commit a group's offsets in its transaction, so that the
/// group's partition takes part. Newer clients leave that to the brokers.
record AddOffsetsToTxnHandler(Transactions transactions)
    implements ApiHandler<AddOffsetsToTxnRequestData> {

  private static final int FIRST_WITH_FENCED = 2;

  @Override
  public void handle(Request request, AddOffsetsToTxnRequestData body, Responder out) {
    if (!transactions.allows(request, AclOperation.WRITE, body.transactionalId())) {
      out.respond(answer(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code()));
      return;
    }
    if (!transactions
        .authorization()
        .allows(request.caller(), AclOperation.READ, ResourceType.GROUP, body.groupId())) {
      out.respond(answer(Errors.GROUP_AUTHORIZATION_FAILED.code()));
      return;
    }
    int partition = transactions.groups().partitionFor(body.groupId());
    transactions
        .coordinator()
        .add(
            body.transactionalId(),
            body.producerId(),
            body.producerEpoch(),
            List.of(new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, partition)),
            TransactionVersion.TV_0)
        .thenAccept(
            error -> out.respond(answer(Transactions.code(error, request, FIRST_WITH_FENCED))));
  }

  private static AddOffsetsToTxnResponseData answer(short error) {
    return new AddOffsetsToTxnResponseData().setErrorCode(error);
  }
}

package io.millrace.server.api.transaction;

import io.millrace.coordination.transaction.TransactionView;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/// DescribeTransactions (KIP-664).
record DescribeTransactionsHandler(Transactions transactions)
    implements ApiHandler<DescribeTransactionsRequestData> {

  @Override
  public void handle(Request request, DescribeTransactionsRequestData body, Responder out) {
    List<CompletableFuture<TransactionState>> found = new ArrayList<>();
    for (String id : new LinkedHashSet<>(body.transactionalIds())) {
      found.add(describe(request, id));
    }
    CompletableFuture.allOf(found.toArray(CompletableFuture[]::new))
        .thenRun(() ->
            out.respond(
                new DescribeTransactionsResponseData()
                    .setTransactionStates(
                        found.stream().map(CompletableFuture::resultNow).toList())));
  }

  private CompletableFuture<TransactionState> describe(Request request, String id) {
    if (id.isEmpty()) {
      return refused(id, Errors.INVALID_REQUEST);
    }
    if (!transactions.allows(request, AclOperation.DESCRIBE, id)) {
      return refused(id, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }
    return transactions.coordinator().describe(id).thenApply(view -> encode(request, view));
  }

  private static CompletableFuture<TransactionState> refused(String id, Errors error) {
    return CompletableFuture.completedFuture(
        new TransactionState().setTransactionalId(id).setErrorCode(error.code()));
  }

  private TransactionState encode(Request request, TransactionView view) {
    TransactionState state =
        new TransactionState()
            .setTransactionalId(view.transactionalId())
            .setErrorCode(view.error().code());
    if (view.error() != Errors.NONE) {
      return state;
    }
    for (TopicPartition partition : view.partitions()) {
      if (transactions
          .authorization()
          .allows(request.caller(), AclOperation.DESCRIBE, ResourceType.TOPIC, partition.topic())) {
        TopicData topic = state.topics().find(partition.topic());
        if (topic == null) {
          topic = new TopicData().setTopic(partition.topic());
          state.topics().add(topic);
        }
        topic.partitions().add(partition.partition());
      }
    }
    return state
        .setProducerId(view.producerId())
        .setProducerEpoch(view.producerEpoch())
        .setTransactionState(view.state().stateName())
        .setTransactionTimeoutMs(view.timeoutMs())
        .setTransactionStartTimeMs(view.startMs());
  }
}

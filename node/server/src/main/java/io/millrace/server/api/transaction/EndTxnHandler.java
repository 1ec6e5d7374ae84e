package io.millrace.server.api.transaction;

import io.millrace.coordination.transaction.TransactionView;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.server.common.TransactionVersion;

/// EndTxn: commits or aborts. Answered when that is decided for good; the partitions are told
/// behind it. From version 5 on the producer gets its next epoch with the answer (KIP-890).
record EndTxnHandler(Transactions transactions) implements ApiHandler<EndTxnRequestData> {

  private static final int FIRST_WITH_FENCED = 2;
  private static final int FIRST_WITH_EPOCH = 5;

  @Override
  public void handle(Request request, EndTxnRequestData body, Responder out) {
    if (!transactions.allows(request, AclOperation.WRITE, body.transactionalId())) {
      out.respond(
          new EndTxnResponseData()
              .setErrorCode(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code()));
      return;
    }
    if (!body.committed() || !transactions.cluster().hasActiveCommitFence()) {
      end(request, body, out);
      return;
    }
    transactions
        .coordinator()
        .describe(body.transactionalId())
        .whenComplete((transaction, failure) -> {
          if (failure != null || isFenced(transaction)) {
            out.respond(
                new EndTxnResponseData().setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code()));
          } else {
            end(request, body, out);
          }
        });
  }

  /// Another cluster may have taken over a topic of the transaction, and aborted it.
  private boolean isFenced(TransactionView transaction) {
    var cluster = transactions.cluster();
    return transaction.error().exception() instanceof RetriableException
        || (transaction.state() == TransactionState.ONGOING
            && transaction.partitions().stream().anyMatch(id -> cluster.fencesCommits(id.topic())));
  }

  private void end(Request request, EndTxnRequestData body, Responder out) {
    transactions
        .coordinator()
        .end(
            body.transactionalId(),
            body.producerId(),
            body.producerEpoch(),
            body.committed(),
            request.version() < FIRST_WITH_EPOCH
                ? TransactionVersion.TV_0
                : TransactionVersion.TV_2)
        .thenAccept(identity ->
            out.respond(
                new EndTxnResponseData()
                    .setErrorCode(Transactions.code(identity.error(), request, FIRST_WITH_FENCED))
                    .setProducerId(identity.producerId())
                    .setProducerEpoch(identity.epoch())));
  }
}

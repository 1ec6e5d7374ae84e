package io.millrace.server.api.transaction;

import io.millrace.coordination.transaction.ProducerIdentity;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization;
import io.millrace.security.Authorization.Refusal;
import io.millrace.security.Caller;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.resource.ResourceType;

/// InitProducerId, versions 0 to 5: any broker gives an id to an idempotent producer; one with a
/// transactional id gets its own from that id's coordinator, and fences whoever had it before.
record InitProducerIdHandler(Transactions transactions)
    implements ApiHandler<InitProducerIdRequestData> {

  private static final int FIRST_WITH_FENCED = 4;

  @Override
  public void handle(Request request, InitProducerIdRequestData body, Responder out) {
    String transactionalId = body.transactionalId();
    boolean hasId = body.producerId() != RecordBatch.NO_PRODUCER_ID;
    boolean hasEpoch = body.producerEpoch() != RecordBatch.NO_PRODUCER_EPOCH;
    if (transactionalId == null && !mayWrite(request.caller())) {
      out.respond(refused(Errors.CLUSTER_AUTHORIZATION_FAILED.code()));
    } else if (transactionalId != null
        && !transactions.allows(request, AclOperation.WRITE, transactionalId)) {
      out.respond(refused(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code()));
    } else if (hasId != hasEpoch) {
      out.respond(refused(Errors.INVALID_REQUEST.code()));
    } else if (transactionalId == null) {
      long id = transactions.producerIds().next();
      out.respond(
          id < 0 ? refused(Errors.COORDINATOR_LOAD_IN_PROGRESS.code()) : given(id, (short) 0));
    } else {
      transactions
          .coordinator()
          .begin(
              request.application(),
              transactionalId,
              body.transactionTimeoutMs(),
              body.producerId(),
              body.producerEpoch())
          .thenAccept(identity -> out.respond(answer(request, identity)));
    }
  }

  /// An idempotent producer needs no right of its own where it may write to a topic at all.
  private boolean mayWrite(Caller caller) {
    Authorization authorization = transactions.authorization();
    return authorization.allowsOnCluster(caller, AclOperation.IDEMPOTENT_WRITE, Refusal.QUIET)
        || authorization.allowsOnAny(caller, AclOperation.WRITE, ResourceType.TOPIC);
  }

  private static InitProducerIdResponseData answer(Request request, ProducerIdentity identity) {
    return identity.error() == Errors.NONE
        ? given(identity.producerId(), identity.epoch())
        : refused(Transactions.code(identity.error(), request, FIRST_WITH_FENCED));
  }

  private static InitProducerIdResponseData given(long producerId, short epoch) {
    return new InitProducerIdResponseData().setProducerId(producerId).setProducerEpoch(epoch);
  }

  private static InitProducerIdResponseData refused(short error) {
    return given(-1, (short) -1).setErrorCode(error);
  }
}

package io.millrace.server.api.controller;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization;
import java.util.function.LongSupplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Answers Envelope on the controller's listener: does what a broker passes on for a client, on
/// behalf of that client.
///
/// @param committedOffset the last offset of the metadata log that is known to be committed
public record EnvelopeHandler(
    ControllerCalls calls, Authorization authorization, LongSupplier committedOffset)
    implements ApiHandler<EnvelopeRequestData> {

  @Override
  public void handle(Request envelope, EnvelopeRequestData body, Responder out) {
    try {
      authorization.requireOnCluster(envelope.caller(), AclOperation.CLUSTER_ACTION);
    } catch (AuthorizerNotReadyException e) {
      throw ControllerCalls.withoutAcls(e);
    }
    Envelopes.Opened opened =
        Envelopes.open(envelope, body, calls.principalSerde(envelope.listenerName()));
    calls
        .apply(opened.request(), opened.body(), true)
        .whenComplete((response, failure) ->
            out.respond(failure == null ? answer(opened, response) : refusal(opened, failure)));
  }

  private EnvelopeResponseData answer(Envelopes.Opened opened, ApiMessage response) {
    return Envelopes.answer(opened.request(), response, committedOffset.getAsLong());
  }

  private EnvelopeResponseData refusal(Envelopes.Opened opened, Throwable failure) {
    Throwable cause = ErrorResponses.unwrap(failure);
    if (cause instanceof NotControllerException) {
      // Told to the broker, which asks another controller, and not to its client.
      return new EnvelopeResponseData().setErrorCode(Errors.NOT_CONTROLLER.code());
    }
    Request request = opened.request();
    ApiMessage response = ErrorResponses.of(request.api(), request.version(), opened.body(), cause);
    return response == null
        ? new EnvelopeResponseData().setErrorCode(Errors.forException(cause).code())
        : answer(opened, response);
  }
}

package io.millrace.server.api;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import org.apache.kafka.common.protocol.ApiMessage;

/// Answers an API with what the active controller says: the broker adds nothing to it.
public record ForwardingHandler(Forwarder forwarder) implements ApiHandler<ApiMessage> {

  @Override
  public void handle(Request request, ApiMessage body, Responder out) {
    forwarder
        .forward(request, body)
        .whenComplete((response, failure) -> {
          if (failure != null) {
            out.fail(failure);
          } else {
            out.respond(response);
          }
        });
  }
}

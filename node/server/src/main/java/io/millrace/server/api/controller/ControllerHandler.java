package io.millrace.server.api.controller;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import org.apache.kafka.common.protocol.ApiMessage;

/// Answers an API on the controller's listener.
public record ControllerHandler(ControllerCalls calls) implements ApiHandler<ApiMessage> {

  @Override
  public void handle(Request request, ApiMessage body, Responder out) {
    calls
        .apply(request, body, false)
        .whenComplete((response, failure) -> {
          if (failure != null) {
            out.fail(failure);
          } else {
            out.respond(response);
          }
        });
  }
}

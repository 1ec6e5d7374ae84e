package io.millrace.management.audit;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import java.util.List;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// A handler whose answers are in the audit log: what was to be changed, and what came of it.
record AuditedHandler(ApiHandler<ApiMessage> handler, AuditLog audit)
    implements ApiHandler<ApiMessage> {

  @Override
  public void handle(Request request, ApiMessage body, Responder out) {
    // The handler may change the body.
    List<Changes.Change> asked = Changes.asked(body);
    handler.handle(
        request,
        body,
        new Responder() {
          @Override
          public void respond(ApiMessage response) {
            tell(Changes.done(asked, response));
            out.respond(response);
          }

          @Override
          public void fail(Throwable cause) {
            Errors error = Errors.forException(cause);
            tell(asked.stream().map(change -> change.with(error)).toList());
            out.fail(cause);
          }

          private void tell(List<Changes.Change> changes) {
            if (!request.caller().isNode()) {
              changes.forEach(change -> audit.changed(request.caller(), change));
            }
          }
        });
  }
}

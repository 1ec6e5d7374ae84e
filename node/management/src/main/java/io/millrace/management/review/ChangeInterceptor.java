package io.millrace.management.review;

import io.millrace.management.audit.AuditLog;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.network.request.message.Interceptor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.jspecify.annotations.Nullable;

/// Wraps the handler of a Kafka API that changes the cluster. Decodes the changes of a request,
/// checks their consent, and audits their results, including a refusal.
public record ChangeInterceptor(
    ApiHandler<ApiMessage> regular, ConsentCheck consent, @Nullable AuditLog audit)
    implements ApiHandler<ApiMessage> {

  /// @param audit null if the node has no audit log
  public static ApiTable around(ApiTable table, ConsentCheck consent, @Nullable AuditLog audit) {
    UnaryOperator<ApiHandler<ApiMessage>> outer =
        regular -> new ChangeInterceptor(regular, consent, audit);
    ApiTable reviewed = table.intercept(Interceptor.REVIEW, outer);
    return audit == null ? reviewed : reviewed.intercept(Interceptor.AUDIT, outer);
  }

  @Override
  public AbstractRequest decode(ApiKeys api, short version, ByteBuffer body) {
    return regular.decode(api, version, body);
  }

  @Override
  public void handle(Request request, ApiMessage body, Responder out) {
    boolean reviewed = consent.appliesTo(request, body);
    AuditLog log =
        request.api() == ApiKeys.OFFSET_COMMIT || request.caller().isNode() ? null : audit;
    if (!reviewed && log == null) {
      regular.handle(request, body, out);
      return;
    }
    MetadataFacts facts = consent.reviewer().facts();
    var changes = new RequestedChanges(body, facts);
    Responder responder =
        log == null ? out : log.recording(request.caller(), changes.audited(), out);
    consent.check(
        request, body, responder, reviewed ? changes.reviewed() : List.of(), facts, regular);
  }
}

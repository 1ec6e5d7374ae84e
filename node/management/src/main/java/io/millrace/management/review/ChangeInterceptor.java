package io.millrace.management.review;

import io.millrace.admin.change.Change;
import io.millrace.management.audit.AuditLog;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.network.request.connection.ApiTable;
import io.millrace.network.request.message.Interceptor;
import io.millrace.spi.management.OperationContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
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
        audit == null || request.caller().isNode() || ConsentCheck.isRoutineCommit(request, body)
            ? null
            : audit;
    if (!reviewed && log == null) {
      regular.handle(request, body, out);
      return;
    }
    MetadataFacts facts = consent.reviewer().facts();
    var changes = new RequestedChanges(body, facts);
    Consumer<Responder> proceed =
        responder ->
            consent.check(
                request,
                body,
                responder,
                reviewed ? changes.reviewed() : List.of(),
                facts,
                regular);
    if (log == null) {
      proceed.accept(out);
      return;
    }
    var context = new OperationContext(request.caller(), consent.authorization(), Set.of());
    List<Change> offsets =
        changes.ofOffsets().stream().filter(new ChangeAccess(context)::mayApply).toList();
    if (offsets.isEmpty()) {
      proceed.accept(log.recording(request.caller(), changes.audited(), out));
      return;
    }
    var _ =
        consent
            .reviewer()
            .usage(context, offsets)
            .thenAcceptAsync(
                usage ->
                    proceed.accept(log.recording(request.caller(), changes.audited(usage), out)),
                request.connection().loop())
            .whenComplete((_, failure) -> {
              if (failure != null) {
                out.fail(ErrorResponses.unwrap(failure));
              }
            });
  }
}

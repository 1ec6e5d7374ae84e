package io.millrace.spi.management;

import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.resource.ResourceType;

/// Plans and applies a change. Both are called as [OperationHandler#handle] is.
///
/// @param <P> the plan
public interface ChangeHandler<Q, P> {

  /// The fields of the audit event. They must not contain secrets.
  record AuditEntry(ResourceType resource, String name, String what) {}

  CompletionStage<P> plan(OperationContext context, Q request);

  /// A change runs again under the same id after it has failed, or after its coordinator has moved.
  /// So a request must state a target state, or the handler must store `id` with its effect.
  CompletionStage<?> apply(OperationContext context, String id, P plan);

  /// The part of a plan that the caller may see.
  default P visible(OperationContext context, P plan) {
    return plan;
  }

  AuditEntry auditEntry(Q request);

  /// The event of an applied change, for a request that need not name its resource.
  default AuditEntry auditEntry(Q request, P plan) {
    return auditEntry(request);
  }
}

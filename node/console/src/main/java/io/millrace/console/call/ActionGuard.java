package io.millrace.console.call;

import io.millrace.admin.client.CallFailure;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/// Authorizes and audits every [DelegatedAction], because brokers see only the node's principal.
///
/// Other changes go through the node's request handlers or its `change` operation. [CallTrace]
/// audits refusals.
public final class ActionGuard {

  @FunctionalInterface
  public interface Audit {
    void record(Visitor visitor, DelegatedAction action, Errors result);
  }

  private final Audit audit;

  public ActionGuard(Audit audit) {
    this.audit = audit;
  }

  /// Authorizes the action, sends its request, and audits the result. A failure is audited too,
  /// since a request that timed out or failed for one partition may still have had an effect.
  ///
  /// @param request blocks until it has a result
  public <T> T run(Visitor visitor, DelegatedAction action, Supplier<T> request)
      throws CallFailure {
    authorize(visitor, action);
    T response;
    try {
      response = request.get();
    } catch (RuntimeException e) {
      audit.record(visitor, action, Errors.forException(e));
      throw e;
    }
    audit.record(visitor, action, Errors.NONE);
    return response;
  }

  /// Authorizes and audits a streaming action before its first record, since it may stop at any
  /// point.
  public void begin(Visitor visitor, DelegatedAction action) throws CallFailure {
    authorize(visitor, action);
    audit.record(visitor, action, Errors.NONE);
  }

  private void authorize(Visitor visitor, DelegatedAction action) throws CallFailure {
    if (action.isChange()) {
      visitor.requireChanges();
    }
    visitor.require(action.permission(), ResourceType.TOPIC, action.topic());
  }
}

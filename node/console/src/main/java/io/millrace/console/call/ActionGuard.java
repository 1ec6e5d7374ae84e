package io.millrace.console.call;

import io.millrace.admin.client.CallFailure;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/// Authorizes and audits every [DelegatedAction], because brokers see only the node's principal.
///
/// All other changes are sent as the user, so the node's request handlers authorize and audit them.
/// [CallTrace] audits refusals.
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

  /// Checks only the ACLs, as a dry run requires.
  public void requirePermissions(Visitor visitor, DelegatedAction action) throws CallFailure {
    for (DelegatedAction.Permission permission : action.permissions()) {
      visitor.require(permission.operation(), permission.type(), permission.name());
    }
  }

  private void authorize(Visitor visitor, DelegatedAction action) throws CallFailure {
    if (action.isChange()) {
      visitor.requireChanges();
    }
    requirePermissions(visitor, action);
  }
}

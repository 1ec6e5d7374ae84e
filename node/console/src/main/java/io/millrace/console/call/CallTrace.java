package io.millrace.console.call;

import io.millrace.admin.client.CallFailure;
import java.io.IOException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Audits refused calls, so that no handler has to.
///
/// A denied ACL alone is no refusal, because lists just omit what a user may not see. Nor is the
/// status alone, because a hidden topic gets the same 404 as a missing one. So [Visitor] records
/// denials in the trace of the current call, and the trace is evaluated if the call fails.
public final class CallTrace {

  private static final ScopedValue<CallTrace> CURRENT = ScopedValue.newInstance();

  /// An ACL that the user lacks.
  public record Denial(AclOperation operation, ResourceType type, String name) {}

  private String name;
  private boolean change;
  private @Nullable Denial denial;

  private CallTrace(String name) {
    this.name = name;
  }

  /// Wraps the handler of a route.
  public static CallHandler audited(String route, CallHandler handler, RefusalLog log) {
    return call -> {
      CallTrace trace = new CallTrace(route);
      try {
        trace.run(handler, call);
      } catch (CallFailure e) {
        if (trace.isRefusal(e.status())) {
          log.refused(
              call.visitor().principal(),
              call.visitor().address(),
              trace.name,
              trace.denial,
              String.valueOf(e.getMessage()));
        }
        throw e;
      }
    };
  }

  private void run(CallHandler handler, Call call)
      throws CallFailure, IOException, InterruptedException {
    try {
      ScopedValue.where(CURRENT, this)
          .call(() -> {
            handler.handle(call);
            return call;
          });
    } catch (CallFailure | IOException | InterruptedException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException("undeclared exception", e);
    }
  }

  /// A change also fails with 400 when ACLs hide everything that it could apply to.
  private boolean isRefusal(int status) {
    return status == 403 || (denial != null && (status == 404 || (change && status == 400)));
  }

  /// Adds the kind of change to the name of the current call.
  public static void onChange(String kind) {
    if (CURRENT.isBound()) {
      CallTrace trace = CURRENT.get();
      trace.name += "/" + kind;
      trace.change = true;
    }
  }

  /// Keeps the first denial, unless a later one ends the call.
  static void onDenial(Denial denial, boolean endsCall) {
    if (CURRENT.isBound() && (endsCall || CURRENT.get().denial == null)) {
      CURRENT.get().denial = denial;
    }
  }
}

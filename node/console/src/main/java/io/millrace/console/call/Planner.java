package io.millrace.console.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.plan.PlannedChange;

/// Plans one kind of change.
@FunctionalInterface
public interface Planner {

  /// Changes nothing, and checks the ACLs that showing the plan requires. The plan's work must send
  /// its requests as the user, through the `change` operation, or through [ActionGuard].
  ///
  /// @param wish what the browser asks for, `kind` included
  PlannedChange plan(Visitor visitor, JsonNode wish) throws CallFailure, InterruptedException;
}

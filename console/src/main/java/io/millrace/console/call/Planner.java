package io.millrace.console.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.plan.PlannedChange;

/// Plans one kind of change.
@FunctionalInterface
public interface Planner {

  /// Changes nothing. The visitor's rights are asked here, and once more by the work itself.
  ///
  /// @param wish what the browser asks for, `kind` included
  PlannedChange plan(Visitor visitor, JsonNode wish) throws CallFailure, InterruptedException;
}

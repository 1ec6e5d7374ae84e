package io.millrace.console.access;

import io.millrace.console.call.ActionGuard;
import io.millrace.console.call.DelegatedAction;
import io.millrace.console.call.Visitor;
import io.millrace.management.audit.AuditedChange;
import io.millrace.server.NodeView;
import org.apache.kafka.common.protocol.Errors;

/// Writes delegated actions to the node's audit log, if it has one, under the user's name.
public record AuditedActions(NodeView node) implements ActionGuard.Audit {

  @Override
  public void record(Visitor visitor, DelegatedAction action, Errors result) {
    var caller = NodeRights.caller(visitor, action.api());
    node.audit()
        .ifPresent(log ->
            log.changed(
                caller, new AuditedChange("TOPIC", action.topic(), action.detail(), result)));
  }
}

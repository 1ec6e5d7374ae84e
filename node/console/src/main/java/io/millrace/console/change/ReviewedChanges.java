package io.millrace.console.change;

import io.millrace.admin.change.Change;
import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.change.ChangeRequest;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.console.access.NodeRights;
import io.millrace.console.access.UserRequests;
import io.millrace.console.call.Visitor;
import io.millrace.console.report.Reports;
import io.millrace.management.audit.AuditedChange;
import io.millrace.management.review.ChangeSender;
import io.millrace.security.Caller;
import io.millrace.server.NodeView;
import io.millrace.spi.management.OperationContext;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Reviews and applies changes through this node's `change` operation.
record ReviewedChanges(NodeView node) {

  @FunctionalInterface
  interface Work {
    /// @param accept the risks that the user has accepted
    Plan.Done run(List<String> accept) throws CallFailure, InterruptedException;
  }

  /// Adds the review to a plan, and repeats it before the work. [Plans] runs the work only with the
  /// consent that the shown review requires.
  PlannedChange plan(Visitor visitor, Change change, Plan preview, Work work)
      throws InterruptedException {
    ChangePlan shown = review(visitor, ChangeRequest.of(change));
    List<String> accept = shown.review().requiredConsent();
    return preview
        .reviewed(shown.review())
        .with(_ -> {
          review(visitor, shown.change()).review().requireAccepted(accept);
          return work.run(accept);
        });
  }

  private ChangePlan review(Visitor visitor, ChangeRequest request) throws InterruptedException {
    Caller caller = NodeRights.caller(visitor, ApiKeys.DESCRIBE_CONFIGS);
    return Reports.await(node.operations().read(caller, ChangePlan.OPERATION, request));
  }

  /// Audits a change that is sent with the node's credentials under the user's name. That includes
  /// a failure, since a request that timed out may still have had an effect.
  ///
  /// @param api the equivalent Kafka request, which the audit event names with `detail`
  void apply(Visitor visitor, Change change, List<String> accept, ApiKeys api, String detail)
      throws CallFailure, InterruptedException {
    OperationContext context = context(visitor, api);
    CompletableFuture<?> result = node.changes().applyReviewed(context, change, accept);
    if (sendsAsNode(change)) {
      Caller user = ChangeSender.accepting(context.caller(), accept);
      ConfigResource resource = change.resource();
      result =
          result.whenComplete((_, failure) -> {
            Errors error = failure == null ? Errors.NONE : Errors.forException(failure);
            var event = new AuditedChange(resource.type().name(), resource.name(), detail, error);
            node.audit().ifPresent(log -> log.changed(user, event));
          });
    }
    UserRequests.await(result, sendsAsNode(change));
  }

  void validate(Visitor visitor, Change.Configure change, List<String> accept)
      throws CallFailure, InterruptedException {
    OperationContext context = context(visitor, ApiKeys.INCREMENTAL_ALTER_CONFIGS);
    UserRequests.await(node.changes().validate(context, change, accept), sendsAsNode(change));
  }

  private OperationContext context(Visitor visitor, ApiKeys api) {
    return new OperationContext(NodeRights.caller(visitor, api), node.rights(), Set.of());
  }

  private boolean sendsAsNode(Change change) {
    return node.changes().sender().sendsAsNode(change);
  }
}

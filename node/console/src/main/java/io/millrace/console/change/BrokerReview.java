package io.millrace.console.change;

import io.millrace.admin.change.Change;
import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.change.ChangeRequest;
import io.millrace.admin.change.ClientConsent;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.client.Futures;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.console.access.NodeRights;
import io.millrace.console.call.Visitor;
import io.millrace.console.report.Reports;
import io.millrace.server.NodeView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.protocol.ApiKeys;

/// Adds the broker's review to a plan, and repeats it when the plan is applied.
record BrokerReview(NodeView node, ClusterClients clients) {
  @FunctionalInterface
  interface Work {
    /// @param accept the risks that the user has accepted
    Plan.Done run(List<String> accept) throws CallFailure, InterruptedException;
  }

  /// [Plans] runs the work only with the consent that the shown review requires.
  PlannedChange of(Visitor visitor, Change change, Plan preview, Work work)
      throws InterruptedException {
    ChangePlan shown = read(visitor, ChangeRequest.of(change));
    List<String> accept = shown.review().requiredConsent();
    return preview
        .reviewed(shown.review())
        .with(_ -> {
          read(visitor, shown.change()).review().requireAccepted(accept);
          return work.run(accept);
        });
  }

  private ChangePlan read(Visitor visitor, ChangeRequest request) throws InterruptedException {
    return Reports.await(
        node.operations()
            .read(
                NodeRights.caller(visitor.principal(), visitor.address(), ApiKeys.DESCRIBE_CONFIGS),
                ChangePlan.OPERATION,
                request));
  }

  /// Sends a request with the node's credentials and the user's consent.
  <T> T send(List<String> accept, Function<Admin, KafkaFuture<T>> request) {
    if (accept.isEmpty()) {
      return Futures.get(request.apply(clients.admin()));
    }
    Map<String, Object> settings = new HashMap<>(clients.connection());
    settings.compute(
        AdminClientConfig.CLIENT_ID_CONFIG,
        (_, id) -> ClientConsent.accepting(String.valueOf(id), accept));
    try (Admin admin = Admin.create(settings)) {
      return Futures.get(request.apply(admin));
    }
  }
}

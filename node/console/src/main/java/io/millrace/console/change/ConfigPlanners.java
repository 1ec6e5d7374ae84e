package io.millrace.console.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.config.ConfigChange;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.console.access.BrokerResource;
import io.millrace.console.access.UserRequests;
import io.millrace.console.call.ActionGuard;
import io.millrace.console.call.DelegatedAction;
import io.millrace.console.call.Visitor;
import io.millrace.server.NodeView;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;

/// Plans `set` and `set-broker`. A null value unsets the key.
final class ConfigPlanners {
  private final NodeView node;
  private final ClusterClients clients;
  private final ActionGuard guard;
  private final BrokerReview review;

  ConfigPlanners(NodeView node, ClusterClients clients, ActionGuard guard) {
    this.node = node;
    this.clients = clients;
    this.guard = guard;
    this.review = new BrokerReview(node, clients);
  }

  PlannedChange topic(Visitor visitor, JsonNode request) throws CallFailure, InterruptedException {
    String name =
        TopicPlanners.find(
                node, visitor, request.path("topic").asText(), AclOperation.DESCRIBE_CONFIGS)
            .name();
    return plan(visitor, new ConfigResource(ConfigResource.Type.TOPIC, name), request);
  }

  PlannedChange broker(Visitor visitor, JsonNode request) throws CallFailure, InterruptedException {
    return plan(
        visitor, BrokerResource.find(node, visitor, request.path("broker").asText()), request);
  }

  private PlannedChange plan(Visitor visitor, ConfigResource resource, JsonNode request)
      throws CallFailure, InterruptedException {
    String key = request.path("key").asText();
    if (key.isEmpty() || key.contains("=")) {
      throw CallFailure.badRequest("The key must be the name of a setting");
    }
    AlterConfigOp operation = ConfigChange.operation(key, request.path("value").asText(null));
    var change = ConfigChange.read(clients.admin(), resource, List.of(operation));
    PlannedChange reviewed =
        review.of(
            visitor,
            Configure.of(change),
            change.plan(),
            accept -> {
              apply(visitor, change, accept, false);
              return new Plan.Done(change.plan().title(), change.undo());
            });
    Plan plan = reviewed.plan();
    return plan.blockedBy(
            Validation.error(() -> apply(visitor, change, plan.review().requiredConsent(), true)))
        .with(reviewed.work());
  }

  private void apply(
      Visitor visitor, ConfigChange change, List<String> accept, boolean validateOnly)
      throws CallFailure, InterruptedException {
    ConfigResource resource = change.resource();
    if (!isOtherBroker(resource)) {
      var request =
          new IncrementalAlterConfigsRequest.Builder(
              List.of(resource), Map.of(resource, change.operations()), validateOnly);
      new UserRequests(node).send(visitor, accept, request.build().data());
      return;
    }
    // Only the broker itself can validate its settings, and only the node's client can reach it.
    var action =
        DelegatedAction.alterBrokerConfig(resource.name(), change.plan().rows().getFirst().what());
    if (validateOnly) {
      guard.requirePermissions(visitor, action);
      review.send(accept, admin -> change.apply(admin, true));
    } else {
      guard.run(visitor, action, () -> review.send(accept, admin -> change.apply(admin, false)));
    }
  }

  private boolean isOtherBroker(ConfigResource resource) {
    return resource.type() == ConfigResource.Type.BROKER
        && !resource.isDefault()
        && !resource.name().equals(Integer.toString(node.config().nodeId()));
  }
}

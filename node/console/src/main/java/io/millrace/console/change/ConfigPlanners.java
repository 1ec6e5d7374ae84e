package io.millrace.console.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.config.ConfigChange;
import io.millrace.admin.config.SettingUnits;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.console.access.BrokerResource;
import io.millrace.console.call.Fields;
import io.millrace.console.call.Visitor;
import io.millrace.server.NodeView;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Plans `set` and `set-broker`. A null value unsets the key.
final class ConfigPlanners {
  private final NodeView node;
  private final ClusterClients clients;
  private final ReviewedChanges changes;

  ConfigPlanners(NodeView node, ClusterClients clients) {
    this.node = node;
    this.clients = clients;
    this.changes = new ReviewedChanges(node);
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
    String key = Fields.name(request, "key");
    if (key.isEmpty() || key.contains("=")) {
      throw CallFailure.badRequest("The key must be the name of a setting");
    }
    String value =
        request.hasNonNull("value")
            ? SettingUnits.convert(key, request.get("value").asText())
            : null;
    var change =
        ConfigChange.read(clients.admin(), resource, List.of(ConfigChange.operation(key, value)));
    // Unlike the reviewed change, this includes a value that may be a secret.
    Configure complete =
        value == null
            ? new Configure(resource, Map.of(), List.of(key))
            : new Configure(resource, Map.of(key, value), List.of());
    PlannedChange reviewed =
        changes.plan(
            visitor,
            Configure.of(change),
            withUnits(change.plan()),
            accept -> {
              changes.apply(visitor, complete, accept, ApiKeys.INCREMENTAL_ALTER_CONFIGS, key);
              return new Plan.Done(change.plan().title(), change.undo());
            });
    Plan plan = reviewed.plan();
    return plan.blockedBy(
            Validation.error(
                () -> changes.validate(visitor, complete, plan.review().requiredConsent())))
        .with(reviewed.work());
  }

  private static Plan withUnits(Plan plan) {
    List<Plan.Row> rows =
        plan.rows().stream()
            .map(it ->
                new Plan.Row(
                    it.what(),
                    withUnit(it.what(), it.now()),
                    withUnit(it.what(), it.then()),
                    it.means(),
                    it.loses()))
            .toList();
    return new Plan(plan.title(), rows, plan.command(), plan.confirm(), plan.blocked());
  }

  private static @Nullable String withUnit(String key, @Nullable String value) {
    return SettingUnits.display(key, value) instanceof String text
        ? text + " (" + value + ")"
        : value;
  }
}

package io.millrace.console.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.config.QuotaChange;
import io.millrace.admin.config.QuotaWords;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.console.access.UserRequests;
import io.millrace.console.call.Planner;
import io.millrace.console.call.Visitor;
import io.millrace.server.NodeView;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/// Plans `set-quota`. `entity` holds the arguments of `millrace quota`; a null value deletes the
/// quota.
record QuotaPlanner(NodeView node) implements Planner {
  @Override
  public PlannedChange plan(Visitor visitor, JsonNode request)
      throws CallFailure, InterruptedException {
    visitor.require(AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    List<String> words = new ArrayList<>();
    request.path("entity").forEach(word -> words.add(word.asText()));
    String value = request.path("value").asText(null);
    QuotaWords typed = QuotaWords.parse(words);
    QuotaWords parsed =
        value == null
            ? typed.among(node.image().clientQuotas().entities().keySet())
            : typed.normalized();
    parsed.requireNothingElse();
    ClientQuotaEntity entity = parsed.named();
    String key = parsed.key(request.path("key").asText());
    var current = node.image().clientQuotas().entities().get(entity);
    var change =
        new QuotaChange(
            entity,
            key,
            current == null ? null : current.quotas().get(key),
            value == null ? null : QuotaWords.amount(key, value));
    return change
        .plan()
        .blockedBy(Validation.error(() -> apply(visitor, change, true)))
        .with(_ -> {
          apply(visitor, change, false);
          return change.done();
        });
  }

  private void apply(Visitor visitor, QuotaChange change, boolean validateOnly)
      throws CallFailure, InterruptedException {
    var alteration =
        new ClientQuotaAlteration(
            change.entity(), List.of(new ClientQuotaAlteration.Op(change.key(), change.after())));
    new UserRequests(node)
        .send(
            visitor,
            new AlterClientQuotasRequest.Builder(List.of(alteration), validateOnly).build().data());
  }
}

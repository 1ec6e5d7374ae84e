package io.millrace.linking.lease;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.partition.LinkConstraints;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.spi.management.ChangeHandler;
import io.millrace.spi.management.OperationContext;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;

/// The operator's override for the loss of both other clusters.
public record LeaseRemoval(LinkHost host)
    implements ChangeHandler<LinkName, LinkOperations.LeasePlan> {

  @Override
  public CompletionStage<LinkOperations.LeasePlan> plan(
      OperationContext context, LinkName request) {
    MetadataImage image = host.image();
    List<String> keys = leases(image, request.name()).stream().map(Lease::key).toList();
    List<String> topics =
        image.topics().topicsByName().keySet().stream()
            .filter(topic ->
                LinkConstraints.lease(image, topic) instanceof String key && keys.contains(key))
            .sorted()
            .toList();
    return completedFuture(new LinkOperations.LeasePlan(request.name(), topics));
  }

  @Override
  public CompletionStage<?> apply(
      OperationContext context, String id, LinkOperations.LeasePlan plan) {
    return completedFuture(plan)
        .thenComposeAsync(
            _ -> {
              MetadataImage image = host.image();
              return host.update(
                  LinkUpdate.merge(
                      leases(image, plan.name()).stream()
                          .map(lease -> lease.remove(image))
                          .toList()));
            },
            host.loop());
  }

  private static List<Lease> leases(MetadataImage image, String link) {
    return Lease.all(image).stream().filter(lease -> lease.link().equals(link)).toList();
  }

  @Override
  public ChangeHandler.AuditEntry auditEntry(LinkName request) {
    return new ChangeHandler.AuditEntry(
        ResourceType.CLUSTER,
        Resource.CLUSTER_NAME,
        LinkOperations.DROP_LEASE.name() + " " + RequestParser.quote(request.name()));
  }

  @Override
  public LinkOperations.LeasePlan visible(OperationContext context, LinkOperations.LeasePlan plan) {
    return new LinkOperations.LeasePlan(
        plan.name(), plan.topics().stream().filter(context::seesTopic).toList());
  }
}

package io.millrace.management.team;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.plan.Review;
import io.millrace.admin.recovery.BackupItem.Limit;
import io.millrace.admin.team.TeamOperations;
import io.millrace.admin.team.TeamOperations.LimitPlan;
import io.millrace.admin.team.TeamOperations.LimitRequest;
import io.millrace.admin.team.TeamOperations.LimitStatus;
import io.millrace.admin.team.TeamOperations.Use;
import io.millrace.metadata.QuorumNode;
import io.millrace.metadata.config.Capability;
import io.millrace.metadata.limit.PrefixUsage;
import io.millrace.metadata.limit.PrefixUsage.Prefix;
import io.millrace.spi.MetadataRows;
import io.millrace.spi.management.ChangeHandler;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationRegistry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;

/// Serves `limits` and `limits/set`. The controller enforces the limits.
///
/// @param properties this node's static configuration
public record LimitHandler(QuorumNode quorum, MetadataRows rows, Map<String, ?> properties)
    implements ChangeHandler<LimitRequest, LimitPlan> {

  public void register(OperationRegistry registry) {
    registry.read(TeamOperations.LIMITS, (context, _) -> completedFuture(statuses(context)));
    registry.change(TeamOperations.SET_LIMIT, this);
  }

  private List<LimitStatus> statuses(OperationContext context) {
    MetadataImage image = quorum.image();
    PrefixUsage usage = PrefixUsage.of(image, properties);
    boolean seesAll = context.sees(ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    Set<Prefix> withOwnTopics = new HashSet<>();
    for (String topic : image.topics().topicsByName().keySet()) {
      if (!seesAll && usage.covers(topic) && context.seesTopic(topic)) {
        withOwnTopics.addAll(usage.prefixesOf(topic));
      }
    }

    List<LimitStatus> visible = new ArrayList<>();
    for (Prefix prefix : usage.prefixes()) {
      Limit limit = Limit.of(prefix.name(), prefix.limit());
      // Only ACLs that cover the whole prefix match this name.
      if (seesAll || context.seesTopic(prefix.name() + "*")) {
        visible.add(
            new LimitStatus(
                limit,
                new Use(prefix.partitions(), prefix.diskBytes(), prefix.unlimitedTopics()),
                prefix.violations().stream().map(context::redact).toList()));
      } else if (withOwnTopics.contains(prefix)) {
        visible.add(new LimitStatus(limit, null, List.of()));
      }
    }
    return visible;
  }

  @Override
  public CompletionStage<LimitPlan> plan(OperationContext context, LimitRequest request) {
    Limit limit = limit(request);
    limit.validate();
    Review review =
        limit.isEmpty()
            ? Review.SAFE
            : quorum.refusal(Capability.PREFIX_LIMITS).map(Review::refused).orElse(Review.SAFE);
    return completedFuture(new LimitPlan(limit, review));
  }

  @Override
  public CompletionStage<?> apply(OperationContext context, String id, LimitPlan plan) {
    return rows.write(List.of(plan.limit().put(quorum.image())));
  }

  @Override
  public AuditEntry auditEntry(LimitRequest request) {
    Limit limit = limit(request);
    return new AuditEntry(
        ResourceType.CLUSTER,
        Resource.CLUSTER_NAME,
        limit.isEmpty()
            ? "remove " + limit.describe()
            : "set " + limit.describe() + ": " + limit.values());
  }

  private static Limit limit(LimitRequest request) {
    return new Limit(
        request.prefix(), request.maxPartitions(), request.minReplicas(), request.maxDiskBytes());
  }
}

package io.millrace.management.review;

import io.millrace.admin.change.Change;
import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.Change.DeleteOffsets;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.change.Change.ResetOffsets;
import io.millrace.admin.change.Resources;
import io.millrace.admin.plan.Review;
import io.millrace.spi.management.OperationContext;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/// The ACLs of changes and of their reviews.
record ChangeAccess(OperationContext context) {
  private record Permission(AclOperation operation, ResourceType type, String name) {
    static Permission on(ConfigResource resource, AclOperation operation) {
      return switch (resource.type()) {
        case TOPIC -> new Permission(operation, ResourceType.TOPIC, resource.name());
        case GROUP -> new Permission(operation, ResourceType.GROUP, resource.name());
        case BROKER, BROKER_LOGGER, CLIENT_METRICS, UNKNOWN ->
            new Permission(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
      };
    }

    static Permission toApply(Change change) {
      return change
          .permission()
          .map(it -> on(change.resource(), it))
          .orElse(on(Resources.CLUSTER, AclOperation.ALTER));
    }
  }

  static ResourceType type(ConfigResource resource) {
    return Permission.on(resource, AclOperation.DESCRIBE).type;
  }

  /// Whether the regular handler could apply any part of the change. Not audited.
  boolean mayApply(Change change) {
    return may(Permission.toApply(change))
        || (change instanceof DeleteTopic
            && may(Permission.on(Resources.CLUSTER, AclOperation.DELETE)));
  }

  void requireApply(Change change) {
    if (!mayApply(change)) {
      require(Permission.toApply(change));
    }
    namedTopics(change)
        .forEach(topic -> context.require(AclOperation.READ, ResourceType.TOPIC, topic));
  }

  void requireReview(Change change) {
    require(
        Permission.on(
            change.resource(),
            change instanceof Configure ? AclOperation.DESCRIBE_CONFIGS : AclOperation.DESCRIBE));
    namedTopics(change)
        .forEach(topic -> context.require(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
  }

  /// The topics in a change of a group.
  private static List<String> namedTopics(Change change) {
    return change instanceof ResetOffsets reset
        ? reset.topics()
        : change instanceof DeleteOffsets deletion ? deletion.topics() : List.of();
  }

  /// Keeps the kinds of all risks, so that every caller must give the same consent.
  Review visible(Change change, Review review) {
    if (!namedTopics(change).stream().allMatch(context::seesTopic)) {
      return review.withoutDetails();
    }
    String own = Resources.label(change.resource());
    return new Review(
        review.refusals(),
        review.risks().stream()
            .map(risk ->
                risk.resource().equals(own) || sees(risk.resource()) ? risk : risk.withoutDetails())
            .distinct()
            .toList());
  }

  private boolean sees(String label) {
    String[] parts = label.split(" ", 2);
    ResourceType type = ResourceType.fromString(parts[0]);
    return type == ResourceType.TOPIC || type == ResourceType.GROUP
        ? context.sees(type, parts[1])
        : context.sees(ResourceType.CLUSTER, Resource.CLUSTER_NAME);
  }

  private boolean may(Permission it) {
    return context.may(it.operation, it.type, it.name);
  }

  private void require(Permission it) {
    context.require(it.operation, it.type, it.name);
  }
}

package io.millrace.console.cluster;

import io.millrace.admin.health.Problem;
import io.millrace.console.call.Visitor;
import io.millrace.server.NodeView;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// What a visitor may know of.
///
/// @param everything where the node has no authorizer
record Sight(Visitor visitor, boolean everything) {

  static Sight of(Visitor visitor, NodeView node) {
    return new Sight(visitor, node.rights().plugin().isEmpty());
  }

  boolean topic(String name) {
    return everything || visitor.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name);
  }

  /// Only a wildcard ACL matches this name.
  boolean allTopics() {
    return topic(ResourcePattern.WILDCARD_RESOURCE);
  }

  /// Of a diagnosis of the visitor's topics.
  boolean problem(Problem problem) {
    return (!problem.kind().requiresClusterDescribe() || cluster())
        && problem.isVisible(
            (type, name) -> everything || visitor.may(AclOperation.DESCRIBE, type, name));
  }

  /// Whether disks, controllers and changes are told of.
  boolean cluster() {
    return everything
        || visitor.may(AclOperation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
  }
}

package io.millrace.console.access;

import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.Visitor;
import io.millrace.server.NodeView;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/// Resolves the broker whose settings a call reads or changes.
public final class BrokerResource {
  private BrokerResource() {}

  /// @param id a broker id, or `default` for the cluster-wide defaults
  /// @throws CallFailure if the broker does not exist, or the user may not read its settings
  public static ConfigResource find(NodeView node, Visitor visitor, String id) throws CallFailure {
    visitor.require(AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    if (id.equals("default")) {
      return new ConfigResource(ConfigResource.Type.BROKER, "");
    }
    if (node.image().cluster().brokers().keySet().stream()
        .noneMatch(it -> it.toString().equals(id))) {
      throw CallFailure.notFound("This broker");
    }
    return new ConfigResource(ConfigResource.Type.BROKER, id);
  }
}

package io.millrace.simulation.client.rights;

import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.SignIn;
import io.millrace.simulation.client.admin.AdminRequests;
import java.util.List;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/// Gives the usual clients of a run all rights by ACLs, before they start.
public final class MemberSetUp {

  private final ClusterClient cluster;
  private final AppliedRights applied;

  /// @param bootstrap listeners where everybody may do everything
  /// @param applied what the brokers know of the members' rights
  public MemberSetUp(World world, List<String> bootstrap, AppliedRights applied) {
    this.cluster = new ClusterClient(world, world.loops().getFirst(), "owner", bootstrap);
    this.applied = applied;
  }

  public void start() {
    cluster.loop().execute(this::give);
  }

  /// Whether every broker knows.
  public boolean isDone() {
    return applied.areComplete() && !applied.now().containsValue(false);
  }

  private void give() {
    if (isDone()) {
      return;
    }
    cluster.toAny(
        ApiKeys.CREATE_ACLS,
        AdminRequests.grant(
            all(ResourceType.CLUSTER, Resource.CLUSTER_NAME),
            all(ResourceType.TOPIC, "*"),
            all(ResourceType.GROUP, "*"),
            all(ResourceType.TRANSACTIONAL_ID, "*")),
        _ -> cluster.later(this::give));
  }

  private static AclBinding all(ResourceType type, String name) {
    return AdminRequests.allow("User:" + SignIn.MEMBER, AclOperation.ALL, type, name);
  }
}

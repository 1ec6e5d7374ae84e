package io.millrace.admin.group;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The latest rebalances of a group at its current coordinator.

public record GroupRebalances(
    String group,
    @JsonPropertyDescription("Since then the group has not been stable for a minute.")
        long seriesStartMs,
    @JsonPropertyDescription("The rebalances since then.") int seriesLength,
    @JsonPropertyDescription("The oldest first.") List<Rebalance> recent) {

  /// Like `group describe`, it needs only DESCRIBE on the group.
  public static final Operation<Request, ClusterReport<List<GroupRebalances>>> OPERATION =
      new Operation<>(
          "rebalances",
          1,
          Operation.Kind.READ,
          "The latest rebalances of a group, with their reasons.",
          Request.class,
          new TypeReference<>() {},
          new Operation.Permission<>(AclOperation.DESCRIBE, ResourceType.GROUP, Request::group));

  public record Request(String group) {}

  public record Rebalance(
      long timeMs,
      @JsonPropertyDescription("Empty if no member caused it.") String member,
      String reason,
      @JsonPropertyDescription("Null while it is in progress.") @Nullable Long durationMs) {}
}

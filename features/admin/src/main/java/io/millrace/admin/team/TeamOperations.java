package io.millrace.admin.team;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.plan.Consent;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Reviewed;
import io.millrace.admin.recovery.BackupItem.Acl;
import io.millrace.admin.recovery.BackupItem.Limit;
import io.millrace.admin.recovery.BackupItem.Quota;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// The reads need no ACL on the cluster, and return only what concerns the caller.
public final class TeamOperations {

  public static final Operation<NoParameters, List<LimitStatus>> LIMITS =
      Operation.filtered(
          "limits",
          "The limits of prefixes of topic names, and their use.",
          NoParameters.class,
          new TypeReference<>() {});

  public static final Operation<LimitRequest, LimitPlan> SET_LIMIT =
      new Operation<>(
          "limits/set",
          1,
          Operation.Kind.CHANGE,
          "Replaces all limits of a prefix. An omitted limit is removed.",
          LimitRequest.class,
          new TypeReference<>() {},
          Operation.Permission.onCluster(AclOperation.ALTER_CONFIGS));

  public static final Operation<NoParameters, OwnAccess> OWN_ACCESS =
      Operation.filtered(
          "own-access",
          "The caller's principal, ACLs and quotas.",
          NoParameters.class,
          new TypeReference<>() {});

  public record LimitStatus(
      Limit limit,
      @JsonPropertyDescription("Null if the caller may describe only a part of the prefix.")
          @Nullable Use use,
      @JsonPropertyDescription("The limits that the prefix is beyond.") List<String> violations) {}

  public record Use(
      long partitions,
      @JsonPropertyDescription("Without the topics that have no size limit.") long diskBytes,
      int unlimitedTopics) {}

  public record LimitRequest(
      String prefix,
      @Nullable Long maxPartitions,
      @Nullable Integer minReplicas,
      @Nullable Long maxDiskBytes,
      List<String> accept)
      implements Consent {

    public static LimitRequest of(Limit limit) {
      return new LimitRequest(
          limit.prefix(),
          limit.maxPartitions(),
          limit.minReplicas(),
          limit.maxDiskBytes(),
          List.of());
    }
  }

  public record LimitPlan(Limit limit, Review review) implements Reviewed {}

  /// @param acls those of the principal, and those of all users on resources that it may describe
  /// @param quotas those of its user, and the defaults of users and clients
  public record OwnAccess(String principal, List<Acl> acls, List<Quota> quotas) {}

  private TeamOperations() {}
}

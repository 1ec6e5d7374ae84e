package io.millrace.admin.recovery;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.plan.Consent;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Reviewed;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// The management operations for backups and restores.
public final class RecoveryOperations {
  /// It has all topics and groups, so DESCRIBE is not enough.
  public static final Operation<NoParameters, Backup> BACKUP =
      privilegedRead(
          "backup",
          "A backup of topics, settings, ACLs, users, quotas and group offsets. Credentials are encrypted.",
          NoParameters.class,
          new TypeReference<>() {});

  public static final Operation<NoParameters, StorePlan> STORE =
      Operation.change(
          "backup/store",
          "Writes a backup to the tier store.",
          NoParameters.class,
          new TypeReference<>() {});

  public static final Operation<RestoreRequest, RestorePlan> RESTORE =
      Operation.change(
          "backup/restore",
          "Creates the items of a backup that the cluster lacks.",
          RestoreRequest.class,
          new TypeReference<>() {});

  public static final Operation<NoParameters, ClusterReport<BackupStatus>> STATUS =
      Operation.status(
          "backup/status",
          "The result of each broker's last backup to the tier store.",
          NoParameters.class,
          new TypeReference<>() {});

  public static final Operation<TierRestoreRequest, Review> REVIEW_TIER_RESTORE =
      privilegedRead(
          "tier/restore-review",
          "The risks of restoring topics from the tier store. Waits up to 8 s for their owner to respond.",
          TierRestoreRequest.class,
          new TypeReference<>() {});

  public record StorePlan(Review review) implements Reviewed {}

  /// @param incarnationId of the cluster that made the backup
  /// @param replicationFactor null for that of each topic in the backup
  public record RestoreRequest(
      String incarnationId,
      BackupContents contents,
      @Nullable Integer replicationFactor,
      List<String> accept)
      implements Consent {}

  /// @param missing the items to create
  /// @param different the items that the cluster has with another value, which it keeps
  public record RestorePlan(BackupContents missing, List<String> different, Review review)
      implements Reviewed {}

  /// @param latest the id of the last backup that this process has stored
  /// @param failure why its periodic backup fails; null if it does not
  public record BackupStatus(@Nullable String latest, @Nullable String failure) {}

  /// @param marker an object that the caller has put into its store; null if it cannot write
  public record TierRestoreRequest(List<String> topicIds, @Nullable Long marker) {}

  private RecoveryOperations() {}

  private static <Q, R> Operation<Q, R> privilegedRead(
      String name, String summary, Class<Q> request, TypeReference<R> response) {
    return new Operation<>(
        name,
        1,
        Operation.Kind.READ,
        summary,
        request,
        response,
        Operation.Permission.onCluster(AclOperation.ALTER));
  }
}

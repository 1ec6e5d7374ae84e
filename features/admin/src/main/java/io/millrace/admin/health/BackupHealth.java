package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.recovery.Backup;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.recovery.RecoveryOperations.BackupStatus;
import java.util.List;

/// Finds periodic backups that fail.
public final class BackupHealth {
  private BackupHealth() {}

  public static FeatureCheck<?, ?> check() {
    return new FeatureCheck<>(
        "backups", RecoveryOperations.STATUS, new Operation.NoParameters(), BackupHealth::problems);
  }

  private static List<Problem> problems(ClusterReport<BackupStatus> report) {
    return report.brokers().entrySet().stream()
        .filter(broker -> broker.getValue().failure() != null)
        .map(broker ->
            Problem.of(
                    ProblemKind.BACKUP_FAILING,
                    "the periodic backup fails: " + broker.getValue().failure(),
                    remedy(String.valueOf(broker.getValue().failure())))
                .at(List.of(broker.getKey())))
        .toList();
  }

  private static String remedy(String failure) {
    return failure.contains(Backup.NO_CREDENTIALS)
        ? "give all brokers a key: see docs/operate/backup.md#credentials"
        : "check the tier store and the group coordinators, then run: millrace backup create";
  }
}

package io.millrace.simulation.operator;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.recovery.Backup;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.recovery.RecoveryOperations.RestoreRequest;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Step;
import java.util.List;

/// Backups and restores. The model excuses nothing for them.
final class BackupCommands {
  private BackupCommands() {}

  static List<Command> all() {
    return List.of(
        new Command(
            RecoveryOperations.STORE.name(),
            1,
            Options.parse(""),
            call -> call.apply(RecoveryOperations.STORE, new NoParameters())),
        new Command(
            RecoveryOperations.RESTORE.name(),
            2,
            Options.parse("age-ms=0|500|3000"),
            BackupCommands::restore));
  }

  /// Restores a backup into its own cluster, after other steps may have changed that.
  private static void restore(Call call) {
    call.read(
        RecoveryOperations.BACKUP,
        new NoParameters(),
        backup ->
            call.client
                .loop()
                .schedule(
                    call.options.integer("age-ms") * Step.MS,
                    () -> call.apply(RecoveryOperations.RESTORE, request(call, backup))));
  }

  /// The other workloads keep their own account of their topics and settings.
  private static RestoreRequest request(Call call, Backup backup) {
    List<String> shared = call.program.topicNames();
    return new RestoreRequest(
        backup.incarnationId(),
        backup
            .contents()
            .filter(item ->
                switch (item) {
                  case BackupItem.Topic topic -> shared.contains(topic.name());
                  case BackupItem.Offset offset -> shared.contains(offset.partition().topic());
                  case BackupItem.Acl acl -> shared.contains(acl.resource());
                  case BackupItem.User _,
                      BackupItem.Quota _,
                      BackupItem.Limit _,
                      BackupItem.Setting _,
                      BackupItem.Revocation _ ->
                      false;
                }),
        null,
        List.of());
  }
}

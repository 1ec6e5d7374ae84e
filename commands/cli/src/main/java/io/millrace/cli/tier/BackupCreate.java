package io.millrace.cli.tier;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.recovery.Backup;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.command.AcceptOption;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.OwnerFile;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.input.TextInput;
import io.millrace.toolkit.tier.RestoreTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace backup create`.
@Command(
    name = "create",
    description = {
      "Back up topics, settings, ACLs, users, quotas and group offsets, without records.",
      "Brokers encrypt the users with backup.key.file. A backup without them needs consent."
    })
final class BackupCreate extends AdminCommand {
  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "A new file for the backup (default: the cluster's tier store).")
  @Nullable Path file;

  @Mixin AcceptOption accept = new AcceptOption();

  BackupCreate(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    if (file != null && Files.exists(file)) {
      throw CommandFailure.failed(
          file + " exists", "name a new file; a backup never overwrites one");
    }
  }

  @Override
  protected int run(Admin admin) {
    ManagementClient management = RestoreTarget.management(admin);
    RestoreTarget.allowSlowCall(client.hasTimeout());
    Backup backup =
        Failures.await(
            "the backup", management.read(RecoveryOperations.BACKUP, new NoParameters()));
    accept.require(backup.review());
    String id = backup.id();
    if (file == null) {
      RestoreTarget.allowSlowCall(client.hasTimeout());
      id = store(management);
    } else {
      write(backup, file);
    }
    if (json.wanted()) {
      Map<String, Object> result = BackupOutput.json(backup);
      result.put("id", id);
      console.json(result);
    } else {
      BackupOutput.print(console, backup);
      console.line("written to " + (file == null ? "the tier store as " + id : file));
    }
    return file != null && backup.offsetsMissing() ? ExitCode.FAILED : ExitCode.OK;
  }

  /// @return the id of the stored backup
  private static String store(ManagementClient management) {
    Failures.await(
        "the backup",
        management.apply(
            RecoveryOperations.STORE, UUID.randomUUID().toString(), new NoParameters()));
    return Failures.await(
            "the backup's id", management.read(RecoveryOperations.STATUS, new NoParameters()))
        .brokers()
        .values()
        .stream()
        .map(RecoveryOperations.BackupStatus::latest)
        .filter(Objects::nonNull)
        .max(String::compareTo)
        .orElse("unknown");
  }

  private static void write(Backup backup, Path file) {
    try {
      OwnerFile.write(file, backup.encode());
      Utils.flushFileIfExists(file);
      Utils.flushDir(file.toAbsolutePath().getParent());
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.FAILED, "cannot write " + file + ": " + TextInput.reason(e), "", e);
    }
    BackupSource.read(file);
  }
}

package io.millrace.cli.tier;

import io.millrace.cli.command.CommandGroup;
import io.millrace.toolkit.Console;
import picocli.CommandLine;

/// `millrace tier` and `millrace backup`.
public final class TierCommands {
  private TierCommands() {}

  public static CommandLine commandLine(Console console) {
    return CommandGroup.of("tier", "Inspect, verify and restore tiered storage.")
        .addSubcommand(new TierStatus(console))
        .addSubcommand(new TierVerify(console))
        .addSubcommand(new TierRestore(console));
  }

  public static CommandLine backup(Console console) {
    return CommandGroup.of("backup", "Back up and restore topics, users, ACLs and group offsets.")
        .addSubcommand(new BackupCreate(console))
        .addSubcommand(new BackupVerify(console))
        .addSubcommand(new BackupRestore(console));
  }
}

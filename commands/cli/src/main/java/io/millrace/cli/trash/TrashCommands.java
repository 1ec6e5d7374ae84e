package io.millrace.cli.trash;

import io.millrace.cli.command.CommandGroup;
import io.millrace.toolkit.Console;
import picocli.CommandLine;

/// The group `millrace trash`.
public final class TrashCommands {
  private TrashCommands() {}

  public static CommandLine commandLine(Console console) {
    return CommandGroup.of(
            "trash", "Restore deleted topics, removed records and former group offsets.")
        .addSubcommand(new TrashList(console))
        .addSubcommand(new TrashRestore(console))
        .addSubcommand(new TrashPurge(console));
  }
}

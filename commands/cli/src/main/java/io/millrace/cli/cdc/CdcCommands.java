package io.millrace.cli.cdc;

import io.millrace.cli.command.CommandGroup;
import io.millrace.toolkit.Console;
import picocli.CommandLine;

/// The group `millrace cdc`.
public final class CdcCommands {
  private CdcCommands() {}

  public static CommandLine commandLine(Console console) {
    return CommandGroup.of("cdc", "Capture changes of PostgreSQL or MariaDB into topics.")
        .addSubcommand(new CdcAdd(console))
        .addSubcommand(new CdcStatus(console))
        .addSubcommand(new CdcVerify(console))
        .addSubcommand(new CdcSnapshot(console))
        .addSubcommand(new CdcRemove(console));
  }
}

package io.millrace.cli.tier;

import io.millrace.cli.command.CommandGroup;
import io.millrace.cli.command.Console;
import picocli.CommandLine;

/// `millrace tier`.
public final class TierCommands {
  private TierCommands() {}

  public static CommandLine commandLine(Console console) {
    return CommandGroup.of("tier", "Inspect, verify and restore tiered storage.")
        .addSubcommand(new TierStatus(console))
        .addSubcommand(new TierVerify(console))
        .addSubcommand(new TierRestore(console));
  }
}

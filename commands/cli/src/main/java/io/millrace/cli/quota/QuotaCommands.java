package io.millrace.cli.quota;

import io.millrace.cli.command.CommandGroup;
import io.millrace.toolkit.Console;
import picocli.CommandLine;

/// The group `millrace quota`.
public final class QuotaCommands {
  private QuotaCommands() {}

  /// `millrace quota`.
  public static CommandLine commandLine(Console console) {
    return CommandGroup.of(
            "quota", "List, set and delete client quotas and the limits of topic prefixes.")
        .addSubcommand(new QuotaList(console))
        .addSubcommand(new QuotaSet(console))
        .addSubcommand(new QuotaDelete(console));
  }
}

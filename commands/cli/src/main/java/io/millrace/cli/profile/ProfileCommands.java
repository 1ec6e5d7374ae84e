package io.millrace.cli.profile;

import io.millrace.cli.command.CommandGroup;
import io.millrace.toolkit.Console;
import picocli.CommandLine;

/// The group `millrace profile`.
public final class ProfileCommands {
  private ProfileCommands() {}

  /// `millrace profile`.
  public static CommandLine commandLine(Console console) {
    return CommandGroup.of("profile", "Manage named connection settings.")
        .addSubcommand(new ProfileSet(console))
        .addSubcommand(new ProfileUse(console))
        .addSubcommand(new ProfileList(console))
        .addSubcommand(new ProfileRemove(console));
  }
}

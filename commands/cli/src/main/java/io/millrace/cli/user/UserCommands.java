package io.millrace.cli.user;

import io.millrace.cli.command.CommandGroup;
import io.millrace.toolkit.Console;
import picocli.CommandLine;

/// The group `millrace user`.
public final class UserCommands {
  private UserCommands() {}

  /// `millrace user`.
  public static CommandLine commandLine(Console console) {
    return CommandGroup.of("user", "List, add and remove SCRAM users.")
        .addSubcommand(new UserList(console))
        .addSubcommand(new UserAdd(console))
        .addSubcommand(new UserPassword(console))
        .addSubcommand(new UserRemove(console));
  }
}

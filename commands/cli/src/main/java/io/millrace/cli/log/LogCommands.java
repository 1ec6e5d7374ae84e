package io.millrace.cli.log;

import io.millrace.cli.command.CommandGroup;
import io.millrace.toolkit.Console;
import picocli.CommandLine;

/// `millrace log`: the group of commands.
public final class LogCommands {

  private LogCommands() {}

  /// The group with its commands.
  public static CommandLine commandLine(Console console) {
    return CommandGroup.of("log", "Read log files offline.")
        .addSubcommand(new DumpCommand(console));
  }
}

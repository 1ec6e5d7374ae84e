package io.millrace.cli.connect;

import io.millrace.cli.command.CommandGroup;
import io.millrace.toolkit.Console;
import picocli.CommandLine;

/// The group `millrace connect`.
public final class ConnectCommands {
  private ConnectCommands() {}

  public static CommandLine commandLine(Console console) {
    return CommandGroup.of("connect", "Run a Kafka Connect worker, and manage connectors.")
        .addSubcommand(new ConnectStart(console))
        .addSubcommand(new ConnectStop(console))
        .addSubcommand(new ConnectorCommands.ListAll(console))
        .addSubcommand(new ConnectCreate(console))
        .addSubcommand(new ConnectorCommands.Status(console))
        .addSubcommand(new ConnectorCommands.Pause(console))
        .addSubcommand(new ConnectorCommands.Resume(console))
        .addSubcommand(new ConnectorCommands.Restart(console))
        .addSubcommand(new ConnectOffsets(console))
        .addSubcommand(new ConnectorCommands.Delete(console));
  }
}

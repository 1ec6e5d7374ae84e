package io.millrace.cli.feature;

import io.millrace.cli.command.CommandGroup;
import io.millrace.toolkit.Console;
import picocli.CommandLine;

/// The group `millrace feature`.
public final class FeatureCommands {
  private FeatureCommands() {}

  public static CommandLine commandLine(Console console) {
    return CommandGroup.of("feature", "Show and change feature levels, such as metadata.version.")
        .addSubcommand(new FeatureList(console))
        .addSubcommand(new FeatureChange.Upgrade(console))
        .addSubcommand(new FeatureChange.Downgrade(console));
  }
}

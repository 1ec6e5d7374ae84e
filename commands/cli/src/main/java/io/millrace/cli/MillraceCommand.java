package io.millrace.cli;

import io.millrace.cli.command.Version;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// The word `millrace` alone: shows what there is.
@Command(
    name = "millrace",
    mixinStandardHelpOptions = true,
    versionProvider = MillraceCommand.VersionLines.class,
    synopsisSubcommandLabel = "COMMAND",
    description = "A distributed event streaming platform that speaks Apache Kafka's protocol.",
    footer = {
      "",
      "Exit status: 0 success, 1 failure, 2 invalid usage or configuration, 3 no node"
          + " responded.",
      "Set JVM options in MILLRACE_OPTS, such as -Dlog.level=DEBUG."
    })
final class MillraceCommand implements Runnable {
  @Spec CommandSpec spec = CommandSpec.create();

  /// For picocli.
  static final class VersionLines implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return Version.lines().toArray(String[]::new);
    }
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}

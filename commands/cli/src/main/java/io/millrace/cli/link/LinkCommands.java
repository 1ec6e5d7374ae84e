package io.millrace.cli.link;

import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkPlan;
import io.millrace.cli.command.AcceptOption;
import io.millrace.cli.command.CommandGroup;
import io.millrace.toolkit.Console;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/// The group `millrace link`.
public final class LinkCommands {
  private LinkCommands() {}

  public static CommandLine commandLine(Console console) {
    return CommandGroup.of("link", "Mirror another cluster's topics, and fail over to the mirror.")
        .addSubcommand(new LinkCreate(console))
        .addSubcommand(new LinkStatusCommand(console))
        .addSubcommand(new LinkMesh(console))
        .addSubcommand(new LinkRegions(console))
        .addSubcommand(
            "pause",
            transition(console, LinkOperations.PAUSE, "Stop copying until the link is resumed."))
        .addSubcommand(
            "resume",
            transition(
                console,
                LinkOperations.RESUME,
                "Continue copying, or cancel a promote or reverse."))
        .addSubcommand(
            "promote",
            transition(
                console,
                LinkOperations.PROMOTE,
                "Copy the remaining records, then accept writes and stop mirroring."))
        .addSubcommand(
            "reverse",
            transition(
                console,
                LinkOperations.REVERSE,
                "Make this cluster the primary and the source its mirror, without loss."))
        .addSubcommand(
            "failover",
            transition(
                console,
                LinkOperations.FAILOVER,
                "Accept writes now, without the records that only the source has."))
        .addSubcommand(new LinkDropLease(console))
        .addSubcommand(new LinkReportCommand(console))
        .addSubcommand(
            "delete",
            transition(console, LinkOperations.DELETE, "Delete a link and keep its topics."));
  }

  private static CommandLine transition(
      Console console, Operation<LinkName, LinkPlan> operation, String description) {
    var line =
        new CommandLine(
            new LinkChange<>(console, operation) {
              @Mixin final AcceptOption accept = new AcceptOption();

              private final boolean hasTimeout =
                  operation.equals(LinkOperations.PROMOTE)
                      || operation.equals(LinkOperations.REVERSE);

              @Override
              LinkName request() {
                return new LinkName(
                    name, accept.names(), hasTimeout ? 1_000L * client.timeoutSeconds() : null);
              }
            });
    line.getCommandSpec().usageMessage().description(description);
    return line;
  }
}

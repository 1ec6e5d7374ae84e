package io.millrace.cli.trash;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.client.Futures;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.cli.command.AcceptOption;
import io.millrace.cli.command.PlanOutput;
import io.millrace.toolkit.Console;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace trash purge`.
@Command(name = "purge", description = "Delete entries permanently.")
final class TrashPurge extends TrashCommand {
  @Parameters(paramLabel = "ENTRY", description = "An id, or a topic or group for all its entries.")
  String name = "";

  @Option(names = "--group", description = "The name is that of a group.")
  boolean group;

  @Option(names = "--execute", description = "Apply the plan. Without it, nothing changes.")
  boolean execute;

  @Mixin AcceptOption accept = new AcceptOption();

  TrashPurge(Console console) {
    super(console);
  }

  @Override
  void run(ManagementClient management) {
    var request = new TrashOperations.Purge(name, group ? TrashEntry.GROUP : null, accept.names());
    var plan = Futures.get(management.read(TrashOperations.PURGE, request));
    plan.entries().forEach(this::print);
    console.flush();
    PlanOutput.print(console, plan.review());
    if (execute) {
      accept.require(plan.review());
      apply(management, TrashOperations.PURGE, request);
    }
    finish(plan, execute, name + " purged");
  }
}

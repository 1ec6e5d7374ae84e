package io.millrace.cli.link;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.link.LinkClient;
import io.millrace.admin.link.LinkOperations;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace link drop-lease`.
@Command(
    name = "drop-lease",
    description = "Accept writes without a lease, after the two other clusters are lost.")
final class LinkDropLease extends LinkCommand {
  @Parameters(paramLabel = "LINK", description = "The name of the link.")
  String name = "";

  @Option(names = "--execute", description = "Apply the plan. Without it, nothing changes.")
  boolean execute;

  LinkDropLease(Console console) {
    super(console);
  }

  @Override
  int run(LinkClient links) {
    var request = new LinkOperations.LinkName(name);
    LinkOperations.LeasePlan plan = links.plan(LinkOperations.DROP_LEASE, request);
    if (execute) {
      links.apply(LinkOperations.DROP_LEASE, request);
    }
    if (json.wanted()) {
      console.json(Json.object("plan", ApiJson.toMap(plan), "executed", execute));
    } else if (plan.topics().isEmpty()) {
      print("No topic of this cluster needs a lease of link " + name + ".");
    } else {
      print(
          "link "
              + name
              + (execute ? ": dropped" : ": --execute drops")
              + " the lease of "
              + String.join(", ", plan.topics()));
      print("  warning: if the other clusters are still running, two clusters can accept writes.");
    }
    return ExitCode.OK;
  }
}

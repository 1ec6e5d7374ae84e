package io.millrace.cli.top;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.client.Futures;
import io.millrace.admin.report.ClientReport;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace client list`: the table of applications that `top` shows, in full.
@Command(
    name = "list",
    description = {
      "List applications with their connections, load and state.",
      "Rates cover the last 10 to 20 seconds. A loop time of 100 %% is one event loop. --json adds totals."
    })
public final class ClientList extends AdminCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "TEXT",
      description = "Part of a principal, client id, address or software name.")
  @Nullable String filter;

  @Option(
      names = "--sort",
      paramLabel = "KEY",
      description = "One of " + ClientReport.SORT_KEYS + " (default: time).")
  @Nullable String sort;

  public ClientList(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    try {
      var _ = new ClientReport.Request(sort, filter);
    } catch (InvalidRequestException _) {
      throw CommandFailure.usage("--sort " + sort, "allowed: " + ClientReport.SORT_KEYS);
    }
  }

  @Override
  protected int run(Admin admin) {
    var management = new ManagementClient(admin, client.timeoutSeconds() * 1_000);
    var brokers =
        Futures.get(
            management.read(ClientReport.OPERATION, new ClientReport.Request(sort, filter)));
    ClientReport report = ClientReport.merge(brokers, sort);
    if (json.wanted()) {
      report.applications().forEach(it -> console.json(ApiJson.toMap(it)));
    } else {
      Part.CLIENTS.lines(report.applications()).forEach(console::line);
    }
    if (report.truncated()) {
      console.note(
          "Only the first "
              + ClientReport.MAX_APPLICATIONS
              + " are shown. Filter or sort to see others.");
    }
    brokers
        .unavailable()
        .forEach((id, reason) ->
            console.note("The clients of broker " + id + " are missing: " + reason));
    return brokers.coversRunningBrokers() ? ExitCode.OK : ExitCode.FAILED;
  }
}

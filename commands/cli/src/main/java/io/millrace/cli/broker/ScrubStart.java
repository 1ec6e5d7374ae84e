package io.millrace.cli.broker;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.client.Futures;
import io.millrace.admin.report.ScrubStatus;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace scrub start`.
@Command(
    name = "start",
    description = "Verify all stored batches now, and repair them from other replicas.")
public final class ScrubStart extends AdminCommand {
  @Option(
      names = "--broker",
      paramLabel = "ID",
      split = ",",
      description = "Only these brokers (default: all that are running).")
  List<Integer> brokers = List.of();

  public ScrubStart(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    var management = new ManagementClient(admin, client.timeoutSeconds() * 1_000);
    var plan =
        Futures.get(management.read(ScrubStatus.START, new ScrubStatus.ScrubTargets(brokers)));
    Futures.get(management.apply(ScrubStatus.START, UUID.randomUUID().toString(), plan));
    for (int broker : plan.broker()) {
      if (json.wanted()) {
        console.json(Json.object("broker", broker, "started", true));
      } else {
        console.line("started a scrub on broker " + broker);
      }
    }
    console.note("Follow it with: millrace scrub status");
    return ExitCode.OK;
  }
}

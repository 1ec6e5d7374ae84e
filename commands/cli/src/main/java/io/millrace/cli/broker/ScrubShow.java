package io.millrace.cli.broker;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation;
import io.millrace.admin.client.Futures;
import io.millrace.admin.report.ScrubStatus;
import io.millrace.admin.text.ByteCount;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.TerminalText;
import java.time.Instant;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;

/// `millrace scrub status`.
@Command(name = "status", description = "Show the progress of the scrub in each log directory.")
public final class ScrubShow extends AdminCommand {
  public ScrubShow(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    var management = new ManagementClient(admin, client.timeoutSeconds() * 1_000);
    var report = Futures.get(management.read(ScrubStatus.OPERATION, new Operation.NoParameters()));
    report
        .brokers()
        .forEach((broker, directories) -> directories.forEach(status -> print(broker, status)));
    report
        .unavailable()
        .forEach((broker, reason) -> console.note("No status of broker " + broker + ": " + reason));
    return report.unavailable().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  private void print(int broker, ScrubStatus status) {
    if (json.wanted()) {
      Map<String, Object> row = Json.object("broker", broker);
      row.putAll(ApiJson.toMap(status));
      console.json(row);
      return;
    }
    String state =
        status.running() ? "running, " + ByteCount.text(status.remainingBytes()) + " left" : "idle";
    console.line(
        "broker %s  %s  %s  last completed: %s"
            .formatted(
                broker,
                TerminalText.oneLine(status.directory()),
                status.online() ? state : "offline",
                status.completedMs() < 0
                    ? "never"
                    : Instant.ofEpochSecond(status.completedMs() / 1_000)));
  }
}

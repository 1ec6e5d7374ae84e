package io.millrace.cli.connect;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Poll;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace connect stop`.
@Command(
    name = "stop",
    description = "Stop the local worker. Its connectors resume at the next start.")
final class ConnectStop extends WorkerCommand {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @Mixin UnusedProfile profile = new UnusedProfile();

  ConnectStop(Console console) {
    super(console);
  }

  @Override
  protected int run() throws IOException, InterruptedException {
    var worker = directory().running().orElse(null);
    if (worker == null) {
      console.line("No worker is ready in " + directory().path() + ".");
      return ExitCode.OK;
    }
    ProcessHandle.of(worker.pid()).ifPresent(ProcessHandle::destroy);
    if (!Poll.until(TIMEOUT, () -> directory().running().isEmpty())) {
      throw CommandFailure.failed(
          "the worker has not stopped", "force it with: kill -9 " + worker.pid());
    }
    console.line("Stopped the worker at " + worker.url() + ".");
    return ExitCode.OK;
  }
}

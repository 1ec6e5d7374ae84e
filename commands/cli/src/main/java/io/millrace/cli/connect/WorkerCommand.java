package io.millrace.cli.connect;

import io.millrace.cli.command.Logging;
import io.millrace.connect.worker.WorkerDirectory;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.client.Failures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// A command that uses the directory of the local worker.
@Command(mixinStandardHelpOptions = true)
public abstract class WorkerCommand implements Callable<Integer> {
  protected final Console console;

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      description = "The local worker's directory (default: ~/.local/share/millrace/connect).")
  Path directory = WorkerDirectory.defaultPath();

  /// For a command that contacts no broker, so that a script can give every command its profile.
  public static final class UnusedProfile {
    @Option(
        names = "--profile",
        paramLabel = "NAME",
        description = "Has no effect, because this command contacts only the worker.")
    String name = "";
  }

  protected WorkerCommand(Console console) {
    this.console = console;
  }

  @Override
  public final Integer call() throws InterruptedException {
    Logging.forCommand(console.err());
    try {
      return run();
    } catch (IOException e) {
      throw CommandFailure.failed(e.toString(), "");
    } catch (KafkaException e) {
      throw Failures.of("client properties", e);
    }
  }

  protected final WorkerDirectory directory() {
    return new WorkerDirectory(directory.toAbsolutePath().normalize());
  }

  /// @return the exit status
  protected abstract int run() throws IOException, InterruptedException;
}

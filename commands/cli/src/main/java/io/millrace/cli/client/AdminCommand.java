package io.millrace.cli.client;

import io.millrace.admin.api.ManagementClient;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Progress;
import io.millrace.toolkit.client.DeadlineAdmin;
import io.millrace.toolkit.client.Failures;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// A command that asks the cluster something through Kafka's admin client, and shows progress while
/// it waits. Also the base of `partition`, `broker` and `quorum`.
@Command(mixinStandardHelpOptions = true)
public abstract class AdminCommand implements Callable<Integer> {
  protected final Console console;

  @Mixin protected ClientOptions client = new ClientOptions();
  @Mixin protected JsonOption json = new JsonOption();

  /// What the [Admin] of [#run] was made with, for further clients.
  protected Map<String, Object> clientConfig = Map.of();

  /// What the progress line says; any thread. A change renews the [Deadline].
  protected volatile String progress = "";

  protected AdminCommand(Console console) {
    this.console = console;
  }

  @Override
  public final Integer call() {
    check();
    Logging.forCommand(console.err());
    clientConfig = client.connect();
    progress = "waiting for " + client.bootstrap();
    Deadline.current().track(() -> progress, () -> true);
    try (var _ = Progress.show(console, () -> progress);
        Admin admin = DeadlineAdmin.create(clientConfig)) {
      if (client.hasPlan()) {
        String cluster = client.describe(admin);
        console.note((console.terminal() ? "\r\033[K" : "") + cluster);
      }
      return run(admin);
    } catch (KafkaException e) {
      throw Failures.of(client.bootstrap(), e);
    }
  }

  /// Does something for each of several things. Where it fails for one, that is told, and the
  /// others get their turn.
  ///
  /// @return the exit status
  /// @throws CommandFailure where there is only one and it fails
  protected final <T> int each(Collection<T> things, Consumer<T> action) {
    int status = ExitCode.OK;
    for (T thing : things) {
      try {
        action.accept(thing);
        Deadline.current().renew();
      } catch (CommandFailure failure) {
        if (things.size() == 1 || Deadline.current().hasExpired()) {
          throw failure;
        }
        console.flush();
        console.failure(client.explain(failure));
        status = ExitCode.FAILED;
      }
    }
    return status;
  }

  protected final ManagementClient management(Admin admin) {
    return new ManagementClient(admin, client.timeoutSeconds() * 1_000);
  }

  /// Judges the words, before the cluster is called.
  ///
  /// @throws CommandFailure if they are wrong
  protected void check() {}

  /// Does the work.
  ///
  /// @return an exit status
  protected abstract int run(Admin admin);
}

package io.millrace.cli.top;

import io.millrace.admin.group.AdminLagReader;
import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Progress;
import io.millrace.toolkit.client.DeadlineAdmin;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.health.ClusterHealth;
import io.millrace.toolkit.reassign.Reassignment;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace top`.
@Command(
    name = "top",
    mixinStandardHelpOptions = true,
    description = {
      "Show a live view of problems, brokers, topics, groups and clients.",
      "Keys: q quits, 1 to 4 or the arrows select a table, / filters it by name, s sorts it.",
      "out/s is counted by the brokers; against Apache Kafka it is estimated from commits.",
      "reads/s is derived from commits. + marks an incomplete count. Without a terminal one page is printed."
    })
public final class TopCommand implements Callable<Integer> {
  private static final int LONGEST_SECONDS = 3_600;

  private final Console console;

  @Option(
      names = "--interval",
      paramLabel = "SECONDS",
      defaultValue = "2",
      description = "The refresh interval (default: ${DEFAULT-VALUE}).")
  int intervalSeconds;

  @Option(names = "--once", description = "Print one page, or with --json one object, and exit.")
  boolean once;

  @Mixin ClientOptions client = new ClientOptions();
  @Mixin JsonOption json = new JsonOption();

  private @Nullable AdminLagReader fallback;
  private @Nullable Sample before;

  public TopCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    if (intervalSeconds < 1 || intervalSeconds > LONGEST_SECONDS) {
      throw CommandFailure.usage(
          "--interval " + intervalSeconds, "allowed: 1 to " + LONGEST_SECONDS + " seconds");
    }
    Logging.forCommand(console.err());
    Map<String, Object> config = ClusterHealth.impatient(client.connect());
    Admin admin = null;
    try {
      admin = DeadlineAdmin.create(config);
      return run(admin);
    } catch (KafkaException e) {
      throw Failures.of(client.bootstrap(), e);
    } finally {
      if (admin != null) {
        // Nobody waits for the answers that are still to come.
        admin.close(Duration.ZERO);
      }
    }
  }

  private int run(Admin admin) {
    if (json.wanted()) {
      return objects(admin);
    }
    Screen screen =
        once || !console.shown() || !console.typed() ? null : Screen.open(console.out());
    if (screen == null) {
      Page.plain(client.bootstrap(), measured(admin)).forEach(console::line);
      return ExitCode.OK;
    }
    Deadline.current().lift();
    try (screen) {
      // A client's complaints would be written over the page, which tells them in its own words.
      Logging.forCommand(
          new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
      boolean coloured = System.getenv("NO_COLOR") == null;
      return new Live(screen, client.bootstrap(), coloured ? Page.Look.COLOURED : Page.Look.BOLD)
          .run(() -> look(admin), intervalMs());
    }
  }

  private int objects(Admin admin) {
    console.json(measured(admin).toJson());
    console.flush();
    Deadline.current().lift();
    while (!once && !console.out().checkError()) {
      pause();
      try {
        console.json(look(admin).toJson());
        console.flush();
      } catch (CommandFailure failure) {
        console.failure(failure);
      }
    }
    return ExitCode.OK;
  }

  /// Two looks, since one alone has no rates.
  private Figures measured(Admin admin) {
    try (var _ = Progress.show(console, () -> "watching " + client.bootstrap())) {
      look(admin);
      pause();
      return look(admin);
    }
  }

  private Figures look(Admin admin) {
    if (fallback == null) {
      fallback = new AdminLagReader(() -> admin);
    }
    Sample now = Sample.of(admin, fallback);
    Figures figures = Rates.between(before, now, Instant.now());
    before = now;
    return figures;
  }

  private void pause() {
    Reassignment.pause(intervalMs(), "the cluster is unchanged");
  }

  private long intervalMs() {
    return intervalSeconds * 1_000L;
  }
}

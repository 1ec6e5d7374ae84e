package io.millrace.cli.health;

import io.millrace.admin.health.Diagnosis;
import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.command.CommandFailure;
import io.millrace.cli.command.Console;
import io.millrace.cli.command.Deadline;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.cli.command.Progress;
import io.millrace.cli.reassign.Reassignment;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace health`.
@Command(
    name = "health",
    mixinStandardHelpOptions = true,
    description = {
      "Check that all partitions are available, and show problems with their remedies.",
      "Exit status: 0 healthy, 1 unhealthy, 3 no broker responds. Warnings do not count;"
          + " see --strict."
    })
public final class HealthCommand implements Callable<Integer> {
  private static final long PAUSE_MS = 1_000;

  private final Console console;

  @Option(names = "--watch", description = "Print changes until Ctrl-C.")
  boolean watch;

  @Option(
      names = "--wait",
      arity = "0..1",
      fallbackValue = "60",
      paramLabel = "SECONDS",
      description = "Wait up to this long for a healthy cluster (default: 60).")
  @Nullable Integer waitSeconds;

  @Option(
      names = "--strict",
      description =
          "Also require all brokers and voters to respond, and all replicas to be in sync.")
  boolean strict;

  @Option(
      names = "--regions",
      description =
          "Also fail unless the cluster can lose any one region. Plain racks count as regions.")
  boolean regions;

  @Mixin ClientOptions client = new ClientOptions();
  @Mixin JsonOption json = new JsonOption();

  private volatile String progress = "asking the cluster";

  public HealthCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    if (watch && waitSeconds != null) {
      throw CommandFailure.usage("--watch and --wait exclude each other", "give one of them");
    }
    Logging.forCommand(console.err());
    if (watch || waitSeconds != null) {
      Deadline.current().lift();
    }
    return watch ? watch() : waitSeconds == null ? once() : waitFor(waitSeconds);
  }

  private int once() {
    ClusterHealth health;
    try (var _ = Progress.show(console, () -> progress)) {
      health = ask();
    }
    print(health);
    return status(health);
  }

  private int status(ClusterHealth health) {
    return isFine(health) ? ExitCode.OK : ExitCode.FAILED;
  }

  private boolean isFine(ClusterHealth health) {
    return health.diagnosis().healthy()
        && (!strict || health.diagnosis().whole())
        && (!regions || health.diagnosis().survivesRegionLoss());
  }

  private ClusterHealth ask() {
    return ClusterHealth.ask(client.connect(), regions);
  }

  private void print(ClusterHealth health) {
    if (json.wanted()) {
      console.json(health.toJson());
    } else {
      health.diagnosis().lines().forEach(console::line);
    }
    console.flush();
  }

  /// Looks until all is well or the time is over, and shows the last look.
  private int waitFor(int seconds) {
    long startNs = System.nanoTime();
    try (var _ = Progress.show(console, () -> progress)) {
      while (true) {
        boolean over = System.nanoTime() - startNs >= seconds * 1_000_000_000L;
        try {
          ClusterHealth health = ask();
          if (over || isFine(health)) {
            print(health);
            return status(health);
          }
          progress = health.diagnosis().verdict();
        } catch (CommandFailure failure) {
          if (over || failure.exitCode() == ExitCode.USAGE) {
            throw failure;
          }
          progress = failure.message();
        }
        Reassignment.pause(PAUSE_MS, "the cluster is as it was");
      }
    }
  }

  /// Tells each state once, with the time at which it was first seen.
  private int watch() {
    Object last = List.of();
    while (true) {
      Object now;
      try {
        ClusterHealth health = ask();
        now = kinds(health.diagnosis());
        if (!now.equals(last)) {
          stamp();
          print(health);
        }
      } catch (CommandFailure failure) {
        if (failure.exitCode() == ExitCode.USAGE) {
          throw failure;
        }
        now = failure.message();
        if (!now.equals(last)) {
          stamp();
          console.note("NOT healthy: " + failure.message());
        }
      }
      last = now;
      Reassignment.pause(PAUSE_MS, "the cluster is as it was");
    }
  }

  private void stamp() {
    if (!json.wanted()) {
      console.line("-- " + LocalTime.now().truncatedTo(ChronoUnit.SECONDS));
      console.flush();
    }
  }

  /// What makes a state another one: not the seconds that a broker is away, nor the bytes left.
  private static Object kinds(Diagnosis diagnosis) {
    return List.of(
        diagnosis.verdict(),
        diagnosis.regionLoss(),
        diagnosis.problems().stream()
            .map(problem -> List.of(problem.kind(), problem.partitions(), problem.brokers()))
            .toList());
  }
}

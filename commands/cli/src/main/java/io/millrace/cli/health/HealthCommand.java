package io.millrace.cli.health;

import io.millrace.admin.health.Diagnosis;
import io.millrace.admin.health.StopCheck;
import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.Progress;
import io.millrace.toolkit.health.ClusterHealth;
import io.millrace.toolkit.health.StopQuery;
import io.millrace.toolkit.reassign.Reassignment;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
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
          "Also require all brokers and voters to respond, all replicas to be in sync, and all checks to run.")
  boolean strict;

  @Option(
      names = "--regions",
      description =
          "Also fail unless the cluster can lose any one region. Plain racks count as regions.")
  boolean regions;

  @Option(
      names = "--safe-to-stop",
      paramLabel = "ID",
      description =
          "Check only that this node can stop now without an outage. Exit status: 0 yes, 1 no.")
  @Nullable Integer nodeToStop;

  @Option(
      names = "--allow-unavoidable",
      description =
          "With --safe-to-stop: accept outages that are due to too few replicas or voters.")
  boolean allowUnavoidable;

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
    if (nodeToStop != null && (watch || strict || regions)) {
      throw CommandFailure.usage(
          "--safe-to-stop excludes --watch, --strict and --regions", "run them separately");
    }
    if (nodeToStop == null && allowUnavoidable) {
      throw CommandFailure.usage(
          "--allow-unavoidable requires --safe-to-stop", "add --safe-to-stop ID");
    }
    Logging.forCommand(console.err());
    if (watch || waitSeconds != null) {
      Deadline.current().lift();
    }
    return watch ? watch() : waitSeconds == null ? once() : waitFor(waitSeconds);
  }

  private record Result(boolean passed, String summary, List<String> lines, Object json) {}

  private int once() {
    Result result;
    try (var _ = Progress.show(console, () -> progress)) {
      result = check();
    }
    return print(result);
  }

  private Result check() {
    return nodeToStop == null ? result(ask()) : checkStop(nodeToStop);
  }

  private Result result(ClusterHealth health) {
    List<String> lines = new ArrayList<>(health.diagnosis().lines());
    if (strict) {
      lines.set(0, health.diagnosis().strictVerdict());
    }
    return new Result(isFine(health), lines.getFirst(), lines, health.toJson());
  }

  private Result checkStop(int node) {
    StopCheck check = StopQuery.run(client.connect(), node);
    boolean safe =
        check.blockers().isEmpty() && (allowUnavoidable || check.unavoidable().isEmpty());
    String summary = "node " + node + (safe ? " may stop now" : " is NOT safe to stop");
    List<String> lines = new ArrayList<>(List.of(summary));
    check.blockers().forEach(reason -> lines.add("  " + reason));
    check.unavoidable().forEach(reason -> lines.add("  unavoidable: " + reason));
    if (safe) {
      lines.add("  this reserves nothing: stop no other node until it is back");
    }
    if (!safe && check.blockers().isEmpty()) {
      lines.add("  add replicas or voters, or accept the outage with --allow-unavoidable");
    }
    return new Result(
        safe,
        summary,
        lines,
        Json.object(
            "node",
            node,
            "safe",
            safe,
            "blockers",
            check.blockers(),
            "unavoidable",
            check.unavoidable()));
  }

  private boolean isFine(ClusterHealth health) {
    return health.diagnosis().healthy()
        && (!strict || health.diagnosis().strictlyHealthy())
        && (!regions || health.diagnosis().survivesRegionLoss());
  }

  private ClusterHealth ask() {
    return ClusterHealth.ask(client.connect(), regions, strict);
  }

  /// Returns the exit status.
  private int print(Result result) {
    if (json.wanted()) {
      console.json(result.json());
    } else {
      result.lines().forEach(console::line);
    }
    console.flush();
    return result.passed() ? ExitCode.OK : ExitCode.FAILED;
  }

  /// Looks until all is well or the time is over, and shows the last look.
  private int waitFor(int seconds) {
    long startNs = System.nanoTime();
    try (var _ = Progress.show(console, () -> progress)) {
      while (true) {
        boolean over = System.nanoTime() - startNs >= seconds * 1_000_000_000L;
        try {
          Result result = check();
          if (over || result.passed()) {
            return print(result);
          }
          progress = result.summary();
        } catch (CommandFailure failure) {
          if (over || failure.exitCode() == ExitCode.USAGE) {
            throw failure;
          }
          progress = failure.message();
        }
        Reassignment.pause(PAUSE_MS, "the cluster is unchanged");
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
          print(result(health));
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
      Reassignment.pause(PAUSE_MS, "the cluster is unchanged");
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
        diagnosis.skipped().isEmpty(),
        diagnosis.regionLoss(),
        diagnosis.problems().stream()
            .map(problem -> List.of(problem.kind(), problem.partitions(), problem.brokers()))
            .toList());
  }
}

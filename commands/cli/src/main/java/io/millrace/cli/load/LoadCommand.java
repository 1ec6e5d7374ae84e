package io.millrace.cli.load;

import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.cli.demo.HtmlOption;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Progress;
import io.millrace.toolkit.load.LoadRun;
import io.millrace.toolkit.load.RateSearch;
import io.millrace.toolkit.load.Step;
import io.millrace.toolkit.load.client.Verdict;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace load`.
@Command(
    name = "load",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measure any Kafka-compatible cluster with many producers and consumers.",
      "Creates a topic, checks every record, and deletes the topic. Fails if a record is lost,"
          + " duplicated, reordered or corrupt, or if the rate or the latency is not reached."
    })
public final class LoadCommand implements Callable<Integer> {
  /// Outlasts a failover of Kafka, which waits 9 s for a broker's session to expire.
  private static final int DEFAULT_TIMEOUT_SECONDS = 45;

  private final Console console;
  @Mixin LoadOptions options = new LoadOptions();
  @Mixin JsonOption json = new JsonOption();
  @Mixin HtmlOption html = new HtmlOption();
  @Mixin ClientOptions client = new ClientOptions();

  public LoadCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    options.validate();
    html.validate();
    Logging.forCommand(console.err());
    // The load has its own time-out, and an expired deadline would abandon its topic.
    Deadline.current().lift();
    Map<String, Object> config = client.connect();
    int timeoutSeconds = client.hasTimeout() ? client.timeoutSeconds() : DEFAULT_TIMEOUT_SECONDS;
    var load =
        new LoadRun(
            config, options.shape(), options.topicPrefix, Duration.ofSeconds(timeoutSeconds));
    var onSignal = new Thread(() -> cleanUp(load), "delete-load-topic");
    Runtime.getRuntime().addShutdownHook(onSignal);
    boolean passed = false;
    try {
      passed = measure(load);
    } finally {
      passed &= cleanUp(load);
      try {
        Runtime.getRuntime().removeShutdownHook(onSignal);
      } catch (IllegalStateException _) {
        // A signal has started it.
      }
    }
    return passed ? ExitCode.OK : ExitCode.FAILED;
  }

  private boolean measure(LoadRun load) {
    LoadReport report;
    try (var _ = Progress.show(console, load::progress)) {
      int replicas = load.createTopic(options.replicas);
      report = new LoadReport(load.topic(), options.shape(), replicas);
      announce(report, replicas);
      load.connect(options.threads);
      try {
        runSteps(load, report);
      } catch (CommandFailure failure) {
        report.failure = failure;
      }
      load.stop();
    }
    Verdict verdict = load.verdict();
    if (json.wanted()) {
      console.json(report.json(verdict));
    } else {
      report.lines(verdict).forEach(console::line);
    }
    Optional<CommandFailure> problem = report.problem(verdict);
    problem.ifPresent(console::failure);
    html.maybeWrite(() -> report.page(verdict, load.timeline()));
    return problem.isEmpty();
  }

  private void announce(LoadReport report, int replicas) {
    note(report.description());
    double megabytes = options.firstRate() * options.recordBytes * replicas / 1e6;
    note(
        options.search().isPresent()
            ? "the rate rises until the cluster misses the target, which slows its other clients"
            : String.format(
                Locale.ROOT,
                "writing %,.0f MB to the brokers' disks",
                Math.ceil(megabytes * (options.warmUpSeconds + options.seconds))));
  }

  private void runSteps(LoadRun load, LoadReport report) {
    if (options.warmUpSeconds > 0) {
      note("warm-up: " + load.run(options.firstRate(), options.warmUpSeconds).description());
    }
    if (options.search().orElse(null) instanceof RateSearch search) {
      Consumer<Step> listener = step -> note(step.description());
      report.search =
          load.search(
              search, options.firstRate(), options.seconds, listener.andThen(report.steps::add));
    } else {
      report.steps.add(load.run(options.rate, options.seconds));
    }
  }

  /// Replaces the progress line on a terminal.
  private void note(String text) {
    console.note((console.terminal() ? "\r\033[K" : "") + text);
  }

  /// Returns false if the topic may remain.
  private synchronized boolean cleanUp(LoadRun load) {
    boolean wasDeleted = load.isDeleted();
    try {
      load.close();
    } catch (CommandFailure failure) {
      console.failure(failure);
      return false;
    }
    if (load.isDeleted() && !wasDeleted) {
      note("deleted topic " + load.topic());
    }
    return true;
  }
}

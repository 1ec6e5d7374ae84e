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
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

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

  private static final Set<String> MERGE_OPTIONS =
      Set.of("--merge", "--expect", "--json", "--html");

  private static final List<String> NOT_IN_CHECKOUT =
      List.of("--producers", "--groups", "--batch-records", "--keys", "--compression", "--threads");

  /// Client properties that the generator does not read, and the options that replace them.
  private static final Map<String, String> REPLACED_PROPERTIES =
      Map.of(
          "compression.type",
          "--compression",
          "batch.size",
          "--batch-records",
          "linger.ms",
          "--batch-records",
          "group.id",
          "--groups",
          "auto.commit.interval.ms",
          "--commit-interval");

  private final Console console;

  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin LoadOptions options = new LoadOptions();

  @Option(
      names = "--merge",
      arity = "1..*",
      paramLabel = "FILE",
      description = "Run no load, but merge the --json results of several machines.")
  List<Path> merged = List.of();

  @Mixin JsonOption json = new JsonOption();
  @Mixin HtmlOption html = new HtmlOption();
  @Mixin ClientOptions client = new ClientOptions();

  public LoadCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    html.validate();
    if (!merged.isEmpty()) {
      return merge() ? ExitCode.OK : ExitCode.FAILED;
    }
    for (String option : NOT_IN_CHECKOUT) {
      if (options.checkout && spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw CommandFailure.usage(
            option + " does not apply to --checkout",
            "one Java producer sends the orders; -X sets the clients' properties");
      }
    }
    options.validate();
    Logging.forCommand(console.err());
    // The load has its own time-out, and an expired deadline would abandon its topic.
    Deadline.current().lift();
    Map<String, Object> config = client.connect();
    REPLACED_PROPERTIES.forEach((property, option) -> {
      if (config.containsKey(property) && !options.checkout) {
        note("the client property " + property + " has no effect here; use " + option);
      }
    });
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

  private boolean merge() {
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
      if (!MERGE_OPTIONS.contains(option.longestName())) {
        throw CommandFailure.usage(
            "--merge runs no load, so " + option.longestName() + " does not apply",
            "it takes --expect, --json and --html");
      }
    }
    LoadReport report = new MergedResults(merged).report();
    note(report.description);
    return print(report);
  }

  private boolean measure(LoadRun load) {
    LoadReport report;
    try (var _ = Progress.show(console, load::progress)) {
      int replicas = load.createTopic(options.replicas, options.settings);
      report = LoadReport.of(load.topic(), options.shape(), replicas, options.settings);
      announce(report, replicas);
      load.connect(options.threads);
      // Otherwise the first collections would copy all connections during a measurement.
      System.gc();
      try {
        runSteps(load, report);
        report.latencyMicros = load.latencyMicros();
        report.commits = load.commit();
      } catch (CommandFailure failure) {
        report.failure = failure;
      }
      load.stop();
    }
    report.verdict = load.verdict();
    report.timeline = load.timeline();
    return print(report);
  }

  /// Returns whether the load has passed.
  private boolean print(LoadReport report) {
    report.expectation = options.expectation().orElse(null);
    if (json.wanted()) {
      console.json(report.json());
    } else {
      report.lines().forEach(console::line);
    }
    Optional<CommandFailure> problem = report.problem();
    problem.ifPresent(console::failure);
    html.maybeWrite(report::page);
    return problem.isEmpty();
  }

  private void announce(LoadReport report, int replicas) {
    note(report.description);
    double megabytes =
        options.firstRate()
            * options.shape().recordBytes()
            * replicas
            * (options.checkout ? 2 : 1)
            / 1e6;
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
      report.steps.add(load.run(options.firstRate(), options.seconds));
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

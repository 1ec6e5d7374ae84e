package io.millrace.simulation.command;

import io.millrace.simulation.RunLoader;
import io.millrace.simulation.RunResult;
import io.millrace.simulation.SeedRunner;
import io.millrace.simulation.explore.Explorer;
import io.millrace.simulation.explore.FailureFile;
import io.millrace.simulation.explore.Limits;
import io.millrace.simulation.explore.ScenarioMatrix;
import io.millrace.simulation.explore.Shrinker;
import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Progress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `millrace sim`.
@Command(
    name = "millrace sim",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Simulate clusters under faults in virtual time, and check their guarantees.",
      "With --seed or --program: one run with its event trace.",
      "With --seeds, --minutes or --virtual-days: runs on all cores until a limit is" + " reached.",
      "The same seed and options give the same run on every machine."
    },
    footer = {
      "",
      "An exploration ends with a coverage table and totals.",
      "Exit status: 0 all runs passed, 1 a run failed, 2 invalid usage."
    })
public final class SimCommand implements Callable<Integer> {

  private static final int MOST_SHRINKING_RUNS = 60;
  private static final int SAMPLED_SEEDS = 200;
  private static final int MAX_PROGRAM_BYTES = 16 << 20;

  /// Each run has a heap's share of some hundred megabytes and keeps a core busy.
  private static final int MOST_JOBS = 4 * Runtime.getRuntime().availableProcessors();

  private final Console console;
  private final Supplier<SeedRunner> runners;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Replay this seed and print its events.")
  @Nullable Long seed;

  @Option(
      names = "--program",
      paramLabel = "FILE",
      description = "Run this program; with --seed, in another schedule.")
  @Nullable Path programFile;

  @Option(names = "--print", description = "Print the program instead of running it.")
  boolean print;

  @Option(
      names = "--logs",
      paramLabel = "LEVEL",
      arity = "0..1",
      fallbackValue = "info",
      converter = Choices.LogLevel.class,
      description =
          "Add the nodes' logs to one run's events: error, warn, info (default), debug or trace.")
  @Nullable Level logs;

  @Option(names = "--seeds", paramLabel = "K", description = "Number of seeds to explore.")
  @Nullable Long seeds;

  @Option(
      names = "--minutes",
      paramLabel = "MINUTES",
      description = "Explore for this many minutes.")
  @Nullable Double minutes;

  @Option(
      names = "--virtual-days",
      paramLabel = "DAYS",
      description = "Explore until the runs total this many virtual days.")
  @Nullable Double virtualDays;

  @Option(
      names = "--first",
      paramLabel = "N",
      description = "The first seed to explore (default: drawn from the clock).")
  @Nullable Long first;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "1, 3, or 5 to 200 (explored: 1, 3, 5).")
  @Nullable Integer nodes;

  @Option(
      names = "--regions",
      paramLabel = "N",
      description =
          "1, or 3 with long links between them (explored: both, unless --nodes is given).")
  @Nullable Integer regions;

  @Option(
      names = "--clusters",
      paramLabel = "N",
      description = "1 (default); 2 with a cluster link; 3 with a link and a lease.")
  @Nullable Integer clusters;

  @Option(
      names = "--topology",
      paramLabel = "T",
      description =
          "single, pair, lease, chain, mirrors, prefixed, two-way or mesh (explored: all, in runs with shared topics).")
  @Nullable String topology;

  @Option(
      names = "--durability",
      paramLabel = "D",
      completionCandidates = Choices.Durabilities.class,
      description =
          "fsync, or page-cache for write.caching=true on the brokers (explored: one seed in four).")
  @Nullable String durability;

  @Option(
      names = "--faults",
      paramLabel = "LIST",
      completionCandidates = Choices.Faults.class,
      description = {
        "Kinds of faults, with commas (explored: the usual ones, all, and each alone):",
        "${COMPLETION-CANDIDATES}."
      })
  @Nullable String faults;

  @Option(
      names = "--workloads",
      paramLabel = "LIST",
      completionCandidates = Choices.Workloads.class,
      description = {
        "Kinds of clients, with commas (explored: all, and all but one):",
        "${COMPLETION-CANDIDATES}."
      })
  @Nullable String workloads;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "Virtual seconds of fault injection.")
  @Nullable Integer seconds;

  @Option(
      names = "--without",
      paramLabel = "LIST",
      description = "Ids of steps to leave out, as --print shows them.")
  @Nullable String without;

  @Option(names = "--jobs", paramLabel = "N", description = "Runs at a time (default: cores).")
  int jobs = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--save",
      paramLabel = "DIR",
      defaultValue = "simulation-failures",
      description = "Where failing runs are written (default: ${DEFAULT-VALUE}).")
  Path save = Path.of("simulation-failures");

  @Option(
      names = "--pairs",
      paramLabel = "FILE",
      description =
          "First explore the pairs of features, commands and faults that this file lacks, and add them to it.")
  @Nullable Path pairs;

  @Option(names = "--no-shrink", description = "Do not shrink failing runs.")
  boolean noShrink;

  @Spec @Nullable CommandSpec spec;

  @Option(names = "--json", description = "Print the result as JSON, one object per line.")
  boolean json;

  public SimCommand(Console console) {
    this(console, RunLoader::new);
  }

  public SimCommand(Console console, Supplier<SeedRunner> runners) {
    this.console = console;
    this.runners = runners;
  }

  @Override
  public Integer call() throws InterruptedException {
    positive("--seeds", seeds);
    positive("--minutes", minutes);
    positive("--virtual-days", virtualDays);
    positive("--jobs", jobs);
    if (jobs > MOST_JOBS) {
      throw CommandFailure.usage(
          "--jobs " + jobs + " is more than this machine can run at a time",
          "give at most " + MOST_JOBS);
    }
    boolean explores = seeds != null || minutes != null || virtualDays != null;

    if (pairs != null && (!explores || !scenarioWords().isEmpty())) {
      throw CommandFailure.usage(
          "--pairs selects the programs of an exploration",
          "give --seeds or --minutes, and no option that selects clusters, faults or clients");
    }
    if (explores && logs != null) {
      warn(List.of("--logs applies only to one run"));
    }
    if (!explores) {
      warn(
          Stream.of("--first", "--jobs", "--save", "--no-shrink")
              .filter(Objects.requireNonNull(spec).commandLine().getParseResult()::hasMatchedOption)
              .map(option -> option + " applies only to explorations")
              .toList());
    }
    if (programFile instanceof Path file) {
      if (explores || !scenarioWords().isEmpty()) {
        throw CommandFailure.usage(
            "--program defines one whole run", "edit the file instead of adding options");
      }
      Program program = read(file);
      return replay(seed == null ? program.seed() : seed, program.toString());
    }
    if (print && seed == null) {
      throw CommandFailure.usage("--print needs one run", "give --seed N");
    }
    Long one = seed;
    if (one != null) {
      if (explores) {
        throw CommandFailure.usage(
            "--seed replays one run, and the other options explore many", "give one of the two");
      }
      warn(UnusedOptions.of(scenario(), List.of(scenario())));
      return replay(one, scenario().toString());
    }
    if (!explores) {
      throw CommandFailure.usage(
          "nothing to run",
          "give --seed N, --seeds K, --minutes M or --virtual-days D; see millrace sim --help");
    }
    return explore();
  }

  private void warn(List<String> warnings) {
    warnings.forEach(it -> console.note("warning: " + it));
  }

  /// An exploration that runs nothing must not look like one that found nothing.
  private static void positive(String option, @Nullable Number value) {
    if (value != null && !(value.doubleValue() > 0)) {
      throw CommandFailure.usage(
          option + " " + value + " would run nothing", "give a number above 0");
    }
  }

  private static Program read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_PROGRAM_BYTES);
      if (in.read() >= 0) {
        throw new IllegalArgumentException("a program is limited to 16 MiB");
      }
      return Programs.parse(new String(bytes, StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "cannot read " + file, "check the path and its permissions", e);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          file + ": " + e.getMessage(),
          "see an example: millrace sim --seed 1 --clusters 2 --print",
          e);
    }
  }

  private List<String> scenarioWords() {
    List<String> words = new ArrayList<>();
    add(words, "nodes", nodes);
    add(words, "regions", regions);
    add(words, "clusters", clusters);
    add(words, "topology", topology);
    add(words, "durability", durability);
    add(words, "faults", faults);
    add(words, "workloads", workloads);
    add(words, "seconds", seconds);
    add(words, "without", without);
    return words;
  }

  private Scenario scenario() {
    try {
      Scenario scenario = Scenario.parse(String.join(" ", scenarioWords()));
      if (clusters != null && clusters != scenario.clusters()) {
        throw new IllegalArgumentException(
            "--topology " + topology + " needs --clusters " + scenario.clusters());
      }
      return scenario;
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.USAGE, String.valueOf(e.getMessage()), "see millrace sim --help", e);
    }
  }

  private static void add(List<String> words, String key, @Nullable Object value) {
    if (value != null) {
      words.add(key + "=" + value);
    }
  }

  private int replay(long one, String source) {
    Program program = Programs.of(one, source);
    warn(UnusedOptions.of(program));
    if (print) {
      if (json) {
        console.json(Map.of("program", program.toString()));
      } else {
        program.toString().lines().forEach(console::line);
      }
      return ExitCode.OK;
    }
    RunResult result;
    try (var _ = Progress.show(console, () -> "seed " + one + ", " + program.scenario())) {
      SeedRunner runner = runners.get();
      result = runner.explain(runner.runWithDetails(one, source, null, logs), logs);
    }
    if (json) {
      console.json(asMap(result));
    } else {
      result.story().forEach(console::line);
      console.line(result.summary());
      console.line(String.format("trace %016x", result.trace()));
    }
    return result.failed() ? ExitCode.FAILED : ExitCode.OK;
  }

  private static Map<String, Object> asMap(RunResult result) {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("seed", result.seed());
    map.put("scenario", result.scenario());
    map.put("failure", result.failure());

    map.put("virtualSeconds", result.virtualNanos() / 1e9);
    map.put("events", result.events());
    map.put("requests", result.requests());
    map.put("faults", result.faults());
    map.put("account", result.account());
    map.put("trace", String.format("%016x", result.trace()));
    return map;
  }

  /// The folder is created only at the first failure, which may come after hours.
  private void checkSaveFolder() {
    Path existing = save.toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() instanceof Path parent) {
      existing = parent;
    }
    if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
      warn(List.of("failures cannot be saved in " + save + "; give another --save"));
    }
  }

  private int explore() throws InterruptedException {
    checkSaveFolder();
    long start = first == null ? System.currentTimeMillis() * 1_000 : first;
    Limits limits = Limits.NONE;
    limits = seeds == null ? limits : limits.withSeeds(seeds);
    limits = minutes == null ? limits : limits.withMinutes(minutes);
    limits = virtualDays == null ? limits : limits.withVirtualDays(virtualDays);
    Scenario requested = scenario();
    var matrix = new ScenarioMatrix(String.join(" ", scenarioWords()));
    warn(
        UnusedOptions.of(
            requested,
            LongStream.range(0, Math.min(limits.seeds(), SAMPLED_SEEDS))
                .mapToObj(i -> matrix.of(start + i))
                .toList()));
    var explorer = new Explorer(matrix, runners);
    if (pairs instanceof Path file) {
      try {
        explorer.targetMissingPairs(file);
      } catch (IOException e) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "cannot use " + file + ": " + e.getMessage(),
            "name a new file in a writable directory, or one that --pairs wrote",
            e);
      }
    }
    try (var _ = Progress.show(console, () -> explorer.totals().progress())) {
      explorer.explore(start, limits, jobs, (failed, runner) -> onFailure(failed, runner, matrix));
    }
    String totals = "seeds from " + start + ": " + explorer.totals();
    if (json) {
      Map<String, Object> map = new LinkedHashMap<>();
      map.put("first", start);
      map.put("seeds", explorer.totals().seeds());
      map.put("failed", explorer.totals().failed());
      map.put("totals", totals);
      map.put("account", explorer.totals().account());
      map.put("coverage", explorer.totals().coverage());
      console.json(map);
    } else {
      explorer.totals().coverage().forEach(console::line);
      console.line(explorer.totals().account());
      console.line(totals);
    }
    return explorer.totals().failed() == 0 ? ExitCode.OK : ExitCode.FAILED;
  }

  /// Shrinks the run and writes it down. On the thread that found it.
  private void onFailure(RunResult failed, SeedRunner runner, ScenarioMatrix matrix) {
    // Shrinking takes minutes, and may be interrupted.
    synchronized (console) {
      console.note("seed " + failed.seed() + " FAILED: " + failed.failure());
      if (pairs == null) {
        console.note("  repeat: " + matrix.command(failed.seed()));
      }
    }
    FailureFile.write(save, failed, failed);
    RunResult small = noShrink ? failed : Shrinker.shrink(failed, MOST_SHRINKING_RUNS, runner);
    FailureFile file = FailureFile.write(save, failed, runner.explain(small, null));
    synchronized (console) {
      console.note("  replay: " + file.replay() + "; story in " + file.path());
    }
  }
}

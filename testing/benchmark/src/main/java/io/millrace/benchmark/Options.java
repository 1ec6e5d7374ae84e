package io.millrace.benchmark;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `millrace bench`.
public final class Options {
  private static final int FULL_RUNS = 3;
  private static final int QUICK_RUNS = 2;
  private static final int MAX_WARM_UP_SECONDS = 150;
  private static final int CHECK_WARM_UP_SECONDS = 70;

  private static final int CHECKED_STARTS = 7;

  /// How the outcome is printed.
  public enum Format {
    /// Columns for a terminal.
    TEXT,
    /// For a README.
    MARKDOWN,
    /// One line, single runs included.
    JSON
  }

  @Option(
      names = "--rows",
      split = ",",
      paramLabel = "ROW",
      description = "Only these rows, by name or prefix (see --list; default: all but failover).")
  List<String> rows = new ArrayList<>();

  @Option(
      names = "--set",
      split = ",",
      paramLabel = "SET",
      description = "A set of rows: published, targets or sizing.")
  List<RowSet> sets = new ArrayList<>();

  @Option(names = "--list", description = "List the rows and exit.")
  boolean list;

  @Option(
      names = "--runs",
      paramLabel = "N",
      description =
          "Measured runs per row and broker; long rows get fewer (default: 3, with --quick 2).")
  @Nullable Integer runs;

  @Option(names = "--quick", description = "Use small loads, for a rough estimate.")
  boolean quick;

  @Option(
      names = "--max-warm-up",
      paramLabel = "SECONDS",
      description =
          "Longest wait for JIT compilation to settle (default: 150; 70 for"
              + " --check without a file; with --publish, each row has its own limit; one run with --quick).")
  @Nullable Integer maxWarmUp;

  @Option(
      names = "--against",
      defaultValue = "kafka",
      paramLabel = "BROKER",
      description =
          "kafka, caching (this build with write.caching=true), none, or the path of another"
              + " millrace command (default: kafka). It may be repeated.")
  List<String> against = new ArrayList<>();

  @Option(
      names = "--write-caching",
      description = "Set write.caching=true for every Millrace and for the floor.")
  boolean writeCaching;

  @Option(
      names = "--sync-ms",
      paramLabel = "MS",
      description = "Make each sync take this long, and count the syncs; 0 only counts. Needs cc.")
  @Nullable Integer syncMs;

  @Option(
      names = "--iops",
      paramLabel = "N",
      description = "Limit each node's disk to this many write operations a second. Needs cc.")
  @Nullable Integer iops;

  @Option(
      names = "--passes",
      paramLabel = "N",
      description =
          "Repeat each row with new nodes, in reverse order every other time (default: 1).")
  Integer passes = 1;

  @Option(
      names = "--no-floor",
      description = "Skip the baseline program that only transfers the same bytes.")
  boolean noFloor;

  @Option(
      names = "--check",
      arity = "0..1",
      fallbackValue = "",
      paramLabel = "FILE",
      description =
          "Fail if start, memory, one node, the fleet load or failover is worse than in the build"
              + " of --against. With FILE: if one of its ratios is over 10 %% worse.")
  @Nullable Path check;

  @Option(
      names = "--millrace",
      paramLabel = "PATH",
      description = "The millrace command to measure, or none (default: ./millrace).")
  String millrace = System.getProperty("millrace.command", "./millrace");

  @Option(
      names = "--kafka-version",
      defaultValue = "4.4.0",
      paramLabel = "VERSION",
      description = "Which Apache Kafka Maven fetches (default: ${DEFAULT-VALUE}).")
  String kafkaVersion = "4.4.0";

  @Option(
      names = "--kafka-lib",
      paramLabel = "DIR",
      description = "A directory with Apache Kafka's jars, instead of fetching them.")
  @Nullable Path kafkaLib;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Where the brokers keep their data, removed at the end (default: temporary).")
  @Nullable Path dir;

  @Option(
      names = "--max-noise",
      defaultValue = "10",
      paramLabel = "PERCENT",
      description =
          "Maximum CPU share of other programs during a valid run (default: ${DEFAULT-VALUE}).")
  double maxNoisePercent;

  @Option(
      names = "--jvm-opts",
      split = " ",
      paramLabel = "FLAGS",
      description = "More JVM options for every broker, such as those that profilers need.")
  List<String> jvmOptions = new ArrayList<>();

  @Option(
      names = "--format",
      defaultValue = "TEXT",
      paramLabel = "FORMAT",
      description = "text, markdown or json (default: text).")
  Format format = Format.TEXT;

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description = "Also write a self-contained HTML page with plots.")
  @Nullable Path html;

  @Option(
      names = "--publish",
      paramLabel = "DIR",
      description =
          "Run the published rows, in at most 45 minutes. After each, write DIR/benchmark-results.json, .md and .svg, and the table of a README.md in or above DIR. Without --rows, skips the complete rows of the same build and machine.")
  @Nullable Path publish;

  @Option(names = "--json", description = "As --format json.")
  boolean json;

  @Option(names = "--markdown", description = "As --format markdown.")
  boolean markdown;

  int runs() {
    return runs != null ? runs : quick ? QUICK_RUNS : FULL_RUNS;
  }

  /// A start is short, and varies by as much as a check tolerates.
  int runs(String row) {
    return checksRelease() && runs == null && !quick && row.endsWith("start")
        ? CHECKED_STARTS
        : runs();
  }

  /// Whether `--rows` selects this row. A row's full name is not taken as a prefix.
  boolean namesRow(String row, List<String> all) {
    return rows.stream()
        .anyMatch(name -> all.contains(name) ? row.equals(name) : row.startsWith(name));
  }

  boolean emulatesDisks() {
    return syncMs != null || iops != null;
  }

  /// Whether `--check` has no file.
  boolean checksRelease() {
    return check != null && check.toString().isEmpty();
  }

  int maxWarmUpSeconds() {
    if (maxWarmUp != null || quick) {
      return maxWarmUp != null ? maxWarmUp : 0;
    }
    return checksRelease() ? CHECK_WARM_UP_SECONDS : MAX_WARM_UP_SECONDS;
  }

  Format format() {
    return json ? Format.JSON : markdown ? Format.MARKDOWN : format;
  }
}

package io.millrace.benchmark;

import io.millrace.admin.plot.Page;
import io.millrace.admin.text.Unit;
import io.millrace.benchmark.report.HtmlReport;
import io.millrace.benchmark.report.Json;
import io.millrace.benchmark.report.KnownRatios;
import io.millrace.benchmark.report.ReleaseCheck;
import io.millrace.benchmark.report.Report;
import io.millrace.benchmark.report.Table;
import io.millrace.benchmark.row.RowSpec;
import io.millrace.benchmark.row.RowSpec.Trait;
import io.millrace.benchmark.sizing.SizingReport;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/// The program behind `millrace bench`. The table goes to standard output, progress to standard
/// error. Exit codes: 0, every row is a result; 1, a run failed; 2, wrong usage; 3, a row was too
/// noisy to be a result, a published row lacks figures, or a check is inconclusive; 4, `--check`
/// has found a regression.
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Measures Millrace against Apache Kafka on this machine.",
    footer = {
      "",
      "The brokers run in turns (A, B, A, B) and get the same pre-encoded requests. CPU,"
          + " memory and context switches are read from /proc. A run is discarded if other"
          + " programs used too much CPU."
    })
public final class Main implements Callable<Integer> {
  static final int FAILED = 1;
  static final int NOISY = 3;
  private static final int WORSE = 4;

  @Mixin Options options = new Options();
  @CommandLine.Spec CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

  private Main() {}

  public static void main(String[] args) {
    // Clients lose connections here on purpose; what matters of it ends a run and is told.
    if (System.getProperty("slf4j.provider") == null) {
      System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
      System.setProperty("slf4j.internal.verbosity", "WARN");
    }
    System.exit(
        new CommandLine(new Main())
            .registerConverter(Integer.class, text -> parse(Unit.COUNT, text).intValueExact())
            .registerConverter(double.class, text -> parse(Unit.PERCENT, text).doubleValue())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .setExecutionExceptionHandler(Main::failed)
            .execute(args));
  }

  private static BigDecimal parse(Unit unit, String text) {
    if (unit.parse(text) instanceof BigDecimal value) {
      return value;
    }
    throw new CommandLine.TypeConversionException("expected a number such as " + unit.examples());
  }

  /// What the user can understand is said in a line, what is a bug with its stack trace.
  private static int failed(Exception thrown, CommandLine command, ParseResult parsed) {
    if (thrown instanceof IOException) {
      System.err.println("bench: " + thrown.getMessage());
    } else {
      thrown.printStackTrace();
    }
    return FAILED;
  }

  @Override
  public Integer call() throws IOException {
    if (options.publish != null) {
      return new PublishCommand(spec.commandLine(), options).run(options.publish);
    }
    KnownRatios known =
        options.check == null || options.checksRelease() ? null : known(options.check);
    if (known != null) {
      options.rows.addAll(known.rows());
    }
    List<RowSpec> rows = options.checksRelease() ? checkedRows() : chosen();
    if (options.list) {
      rows.forEach(row -> System.out.printf("%-14s %s%n", row.name(), row.title()));
      return 0;
    }
    long kafkas = options.against.stream().filter("kafka"::equals).count();
    long caching = options.against.stream().filter(Report.CACHING::equals).count();
    if (kafkas > 1 || caching > 1 || options.against.size() - kafkas - caching > 1) {
      throw new ParameterException(
          spec.commandLine(), "--against takes kafka, caching and one path at most");
    }
    if (options.passes < 1) {
      throw new ParameterException(spec.commandLine(), "--passes must be at least 1");
    }
    if (options.checksRelease() && !hasTwoBuilds()) {
      throw new ParameterException(
          spec.commandLine(),
          "--check needs a file of ratios, or only --against PATH with another millrace command");
    }
    checkPage();
    Report report;
    try (Field field = Field.prepare(options)) {
      report = new Comparison(field, options).run(rows);
    }
    System.out.println(
        switch (options.format()) {
          case TEXT -> new Table(report).text();
          case MARKDOWN -> new Table(report).markdown();
          case JSON -> new Json().of(report);
        });
    (options.format() == Options.Format.JSON ? System.err : System.out)
        .print(SizingReport.of(report));

    if (options.html != null) {
      HtmlReport.of(report).write(options.html);
    }
    if (report.failed()) {
      return FAILED;
    }
    if (options.checksRelease()) {
      var check = new ReleaseCheck(report);
      System.err.println(check.text());
      return switch (check.verdict()) {
        case PASSED -> 0;
        case INCONCLUSIVE -> NOISY;
        case WORSE -> WORSE;
      };
    }
    if (!report.rows().stream().allMatch(Report.Row::isResult)) {
      return NOISY;
    }
    List<String> regressions = known == null ? List.of() : known.regressions(report);
    regressions.forEach(line -> System.err.println("bench: " + line));
    return regressions.isEmpty() ? 0 : WORSE;
  }

  private boolean hasTwoBuilds() {
    return options.against.size() == 1
        && !List.of("kafka", "none").contains(options.against.getFirst())
        && !options.millrace.equals("none");
  }

  /// `--rows` and `--set` narrow them, for example to repeat an inconclusive row.
  private List<RowSpec> checkedRows() {
    boolean all = options.rows.isEmpty() && options.sets.isEmpty();
    List<RowSpec> rows =
        (all ? Rows.all() : chosen())
            .stream().filter(row -> ReleaseCheck.rows().contains(row.name())).toList();
    if (rows.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "--check has limits only for " + String.join(", ", ReleaseCheck.rows()));
    }
    return rows;
  }

  private KnownRatios known(Path file) {
    try {
      return KnownRatios.of(Files.readAllLines(file));
    } catch (IOException e) {
      throw new ParameterException(
          spec.commandLine(), "--check " + file + ": it cannot be read", e);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          spec.commandLine(), "--check " + file + ": " + e.getMessage(), e);
    }
  }

  /// Before the work of many minutes.
  private void checkPage() {
    String refusal = options.html == null ? "" : Page.refusal(options.html);
    if (!refusal.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "--html " + options.html + ": " + refusal);
    }
  }

  private List<RowSpec> chosen() {
    List<RowSpec> all = Rows.all();
    for (String name : options.rows) {
      if (all.stream().noneMatch(row -> row.name().startsWith(name))) {
        throw new ParameterException(
            spec.commandLine(), "no row begins with '" + name + "'; --list shows the rows");
      }
    }
    List<String> names = all.stream().map(RowSpec::name).toList();
    return all.stream().filter(row -> isChosen(row, names)).toList();
  }

  private boolean isChosen(RowSpec row, List<String> names) {
    if (options.sets.stream().anyMatch(set -> set.rowNames().contains(row.name()))) {
      return true;
    }
    return options.rows.isEmpty() && options.sets.isEmpty()
        ? options.list || !row.has(Trait.BY_NAME)
        : options.namesRow(row.name(), names);
  }
}

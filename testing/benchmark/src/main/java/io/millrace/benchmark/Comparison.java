package io.millrace.benchmark;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.report.Report;
import io.millrace.benchmark.report.RunLog;
import io.millrace.benchmark.row.Load;
import io.millrace.benchmark.row.LoadRunner;
import io.millrace.benchmark.row.RowSpec;
import io.millrace.benchmark.row.RowSpec.Trait;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Scale;
import io.millrace.benchmark.row.ShortTurns;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.row.WarmUp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/// Runs rows on all brokers in turns: A, B, A, B. A row goes on until every broker has as many
/// quiet runs as asked for (or as the row gets at most), or twice as many rounds are over.
///
/// Two builds of Millrace differ by less than the first and the second place do. So they take turns
/// in every row, and change places with every round. They share each run in [ShortTurns] where the
/// row allows it.
final class Comparison {
  private static final int PERCENT = 100;

  /// The floor has little code to compile.
  private static final int FLOOR_WARM_UP_SECONDS = 15;

  private static final Set<Metric> HEADLINE =
      EnumSet.of(
          Metric.MEGABYTES_PER_SECOND,
          Metric.REQUESTS_PER_SECOND,
          Metric.RATE_WITHIN_10_MS,
          Metric.LARGEST_RECORD_BYTES,
          Metric.SECONDS,
          Metric.CPU_SECONDS_PER_GB,
          Metric.CPU_MICROS_PER_REQUEST,
          Metric.P99_MS,
          Metric.WORST_P99_MS,
          Metric.SETTLE_SECONDS,
          Metric.GAP_MAX_MS,
          Metric.RSS_MB);

  private final Field field;
  private final Options options;
  private final Scale scale;
  private final int runs;

  Comparison(Field field, Options options) {
    this.field = field;
    this.options = options;
    this.scale = options.quick ? Scale.QUICK : Scale.FULL;
    this.runs = options.runs();
  }

  Report run(List<RowSpec> rows) throws IOException {
    List<Report.Row> results = new ArrayList<>();
    for (RowSpec row : rows) {
      results.add(run(row));
    }
    for (RowSpec row : rows) {
      row.runner().afterAll();
    }
    return new Report(
        Conditions.of(field.brokers(), options),
        field.brokers().stream().map(BrokerUnderTest::name).toList(),
        results);
  }

  private Report.Row run(RowSpec row) throws IOException {
    if (!hasFloor(row)) {
      return new Report.Row(row.name(), row.title(), run(row, field.brokers()));
    }
    try (BrokerUnderTest floor = field.floor()) {
      if (!row.has(Trait.ALONE)) {
        floor.start();
      }
      List<BrokerUnderTest> all = new ArrayList<>(field.brokers());
      all.add(floor);
      List<RunLog> logs = run(row, all);
      return new Report.Row(
          row.name(), row.title(), logs.subList(0, logs.size() - 1), logs.getLast());
    }
  }

  private List<RunLog> run(RowSpec row, List<BrokerUnderTest> brokers) throws IOException {
    List<RunLog> logs = pass(row, brokers);
    for (int pass = 2; pass <= options.passes; pass++) {
      List<RunLog> more =
          pass % 2 == 0 ? pass(row, brokers.reversed()).reversed() : pass(row, brokers);
      for (int i = 0; i < logs.size(); i++) {
        more.get(i).runs().forEach(logs.get(i)::add);
        more.get(i).failures().forEach(logs.get(i)::fail);
      }
    }
    return logs;
  }

  private List<RunLog> pass(RowSpec row, List<BrokerUnderTest> brokers) throws IOException {
    List<Seat> seats = brokers.stream().map(broker -> new Seat(row, broker)).toList();
    if (!row.has(Trait.SEQUENTIAL) || alternates(row)) {
      play(row, seats);
    } else {
      for (Seat seat : seats) {
        play(row, List.of(seat));
      }
    }
    return seats.stream().map(seat -> seat.log).toList();
  }

  private boolean hasFloor(RowSpec row) {
    return row.has(Trait.FLOOR) && !options.noFloor && !options.checksRelease() && !alternates(row);
  }

  /// Whether two builds take turns in the row.
  private boolean alternates(RowSpec row) {
    return field.hasTwoBuilds() && !row.has(Trait.BUSY_BETWEEN_RUNS);
  }

  /// A broker and its runs of one row.
  private final class Seat {
    final RunLog log = new RunLog(options.maxNoisePercent / PERCENT);
    final Trial trial;
    @Nullable Runner runner;

    Seat(RowSpec row, BrokerUnderTest broker) {
      trial = new Trial(row.name(), broker, scale);
    }

    boolean hasFailed() {
      return !log.failures().isEmpty();
    }

    boolean needsRuns(int wanted) {
      return !hasFailed() && log.quiet().size() < wanted;
    }

    Runner runner() {
      return Objects.requireNonNull(runner, "not prepared");
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  private void play(RowSpec row, List<Seat> seats) throws IOException {
    prepare(row, seats);
    for (Seat seat : row.has(Trait.NO_WARM_UP) ? List.<Seat>of() : seats) {
      boolean isFloor = !field.brokers().contains(seat.trial.product());
      int seconds = options.maxWarmUpSeconds();
      var warmUp = new WarmUp(isFloor ? Math.min(seconds, FLOOR_WARM_UP_SECONDS) : seconds);
      attempt(row, List.of(seat), () -> warmUp.run(seat.runner(), seat.trial));
    }
    // One run of a long row cannot tell two builds apart.
    boolean asAsked = field.hasTwoBuilds() && options.runs != null;
    int wanted = asAsked ? runs : Math.min(options.runs(row.name()), row.maxRuns());
    for (int round = 1;
        round <= 2 * wanted && seats.stream().anyMatch(it -> it.needsRuns(wanted));
        round++) {
      List<Seat> order = field.hasTwoBuilds() && round % 2 == 0 ? seats.reversed() : seats;
      String label = round + "/" + wanted;
      if (alternates(row)
          && seats.stream().allMatch(it -> !it.hasFailed() && it.runner instanceof LoadRunner)) {
        attempt(row, order, () -> measureTogether(row, order, label));
        continue;
      }
      for (Seat seat : order) {
        // The runs of two builds are compared in pairs.
        if (seat.needsRuns(wanted) || field.comparesBuilds()) {
          attempt(row, List.of(seat), () -> measure(row, seat, label));
        }
      }
    }
    for (Seat seat : seats) {
      stage(row, seat.trial.product());
      close(seat.trial);
    }
  }

  private static void close(Trial trial) {
    try {
      trial.close();
    } catch (LoadException e) {
      trial.note("left something behind: " + e.getCause());
    }
  }

  /// Two builds fill their topics at the same time. Otherwise they would get different kinds of
  /// memory pages, of which some are slower to send.
  private void prepare(RowSpec row, List<Seat> seats) throws IOException {
    stage(row, seats.getFirst().trial.product());
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Executor executor = field.hasTwoBuilds() && !row.has(Trait.ALONE) ? threads : Runnable::run;
      for (Seat seat : seats) {
        executor.execute(
            () -> attempt(row, List.of(seat), () -> seat.runner = row.prepare(seat.trial)));
      }
    }
  }

  private void measure(RowSpec row, Seat seat, String round) throws IOException {
    seat.trial.settle();
    try (Trial run = seat.trial.nested()) {
      note(row, seat, seat.runner().run(run), round);
    }
  }

  private void measureTogether(RowSpec row, List<Seat> seats, String round) throws IOException {
    for (Seat seat : seats) {
      seat.trial.settle();
    }
    try (Trial first = seats.getFirst().trial.nested();
        Trial second = seats.getLast().trial.nested()) {
      List<Load> loads =
          List.of(
              ((LoadRunner) seats.getFirst().runner()).open(first),
              ((LoadRunner) seats.getLast().runner()).open(second));
      List<Measurement> measured = ShortTurns.run(loads, List.of(first, second));
      note(row, seats.getFirst(), measured.getFirst(), round);
      note(row, seats.getLast(), measured.getLast(), round);
    }
  }

  /// A step that fails ends the row for all brokers that take part in it.
  private void attempt(RowSpec row, List<Seat> seats, Step step) {
    try {
      if (seats.stream().noneMatch(Seat::hasFailed)) {
        stage(row, seats.getFirst().trial.product());
        step.run();
      }
    } catch (IOException | RuntimeException e) {
      seats.forEach(seat -> failed(seat, e));
    }
  }

  /// Puts on the stage whom the row needs: everybody, or one broker alone.
  private void stage(RowSpec row, BrokerUnderTest broker) throws IOException {
    for (BrokerUnderTest each : field.brokers()) {
      if (!row.has(Trait.ALONE)) {
        each.ensureRunning();
      } else if (each != broker && each.isRunning()) {
        each.settle();
        each.stop();
      }
    }
  }

  private void failed(Seat seat, Throwable e) {
    String reason = e.getCause() == null ? e.getMessage() : e.getMessage() + ": " + e.getCause();
    seat.log.fail(String.valueOf(reason));
    seat.trial.note("FAILED: " + reason);
    for (BrokerUnderTest each : field.brokers()) {
      if (each.hasDied()) {
        System.err.printf("bench: %s has died; its output ends:%n%s%n", each.name(), each.tail());
      }
    }
  }

  private void note(RowSpec row, Seat seat, Measurement run, String round) {
    seat.log.add(run);
    StringBuilder text = new StringBuilder();
    run.values()
        .forEach((metric, value) -> {
          if (HEADLINE.contains(metric)) {
            text.append(metric.format(value)).append(' ').append(metric.unit()).append(", ");
          }
        });
    System.err.printf(
        "bench: %-13s %-9s run %s: %sother work %.0f %%%s%s%n",
        row.name(),
        seat.trial.product().name(),
        round,
        text,
        PERCENT * run.foreign(),
        run.noisy(options.maxNoisePercent / PERCENT) ? " (noisy, does not count)" : "",
        row.has(Trait.PRINTS_RUNS) ? "; " + run.checked() : "");
  }
}

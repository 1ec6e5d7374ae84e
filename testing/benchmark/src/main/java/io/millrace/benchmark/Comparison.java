package io.millrace.benchmark;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.report.Report;
import io.millrace.benchmark.report.RunLog;
import io.millrace.benchmark.row.LoadRow;
import io.millrace.benchmark.row.RowSpec;
import io.millrace.benchmark.row.RowSpec.Trait;
import io.millrace.benchmark.row.Scale;
import io.millrace.benchmark.row.ShortTurns;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/// Runs rows on all brokers in turns: A, B, A, B. A row goes on until every broker has as many
/// quiet runs as asked for (or as the row gets at most), or twice as many runs are over.
///
/// Two builds of Millrace differ by less than the first and the second place do. So they take turns
/// in every row, and change places with every round. They share each run in [ShortTurns] where the
/// row allows it.
final class Comparison {
  private static final int PERCENT = 100;
  private static final Set<Metric> HEADLINE =
      EnumSet.of(
          Metric.MEGABYTES_PER_SECOND,
          Metric.REQUESTS_PER_SECOND,
          Metric.RATE_WITHIN_10_MS,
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
  private int number;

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
        Conditions.of(field.brokers(), options, runs),
        field.brokers().stream().map(BrokerUnderTest::name).toList(),
        results);
  }

  private Report.Row run(RowSpec row) throws IOException {
    if (!row.has(Trait.FLOOR) || options.noFloor || options.checksRelease() || alternates(row)) {
      return new Report.Row(row.name(), row.title(), run(row, field.brokers()));
    }
    try (BrokerUnderTest floor = field.floor()) {
      floor.start();
      List<BrokerUnderTest> all = new ArrayList<>(field.brokers());
      all.add(floor);
      List<RunLog> logs = run(row, all);
      return new Report.Row(
          row.name(), row.title(), logs.subList(0, logs.size() - 1), logs.getLast());
    }
  }

  private List<RunLog> run(RowSpec row, List<BrokerUnderTest> brokers) throws IOException {
    List<Seat> seats =
        brokers.stream()
            .map(broker -> new Seat(broker, new RunLog(options.maxNoisePercent / PERCENT)))
            .toList();
    if (!row.has(Trait.SEQUENTIAL) || alternates(row)) {
      play(row, seats);
    } else {
      for (Seat seat : seats) {
        play(row, List.of(seat));
      }
    }
    return seats.stream().map(Seat::log).toList();
  }

  /// Whether two builds take turns in the row.
  private boolean alternates(RowSpec row) {
    return field.hasTwoBuilds() && !row.has(Trait.BUSY_BETWEEN_RUNS);
  }

  /// A broker and its runs of one row.
  private record Seat(BrokerUnderTest broker, RunLog log) {
    boolean hasFailed() {
      return !log.failures().isEmpty();
    }
  }

  /// Something that a broker is to do in a row.
  private interface Step {
    void run() throws IOException;
  }

  /// The row as a load whose runs two builds share, or null.
  private @Nullable LoadRow shared(RowSpec row) {
    return field.hasTwoBuilds() && row.runner() instanceof LoadRow load ? load : null;
  }

  private void play(RowSpec row, List<Seat> seats) throws IOException {
    LoadRow shared = shared(row);
    if (shared != null) {
      prepareTogether(row, seats);
    }
    for (Seat seat : seats) {
      stage(row, seat.broker());
      if (shared == null) {
        attempt(row, List.of(seat), () -> row.runner().prepare(trial(row, seat.broker())));
      }
      if (!row.has(Trait.NO_WARM_UP) && !seat.hasFailed()) {
        attempt(
            row,
            List.of(seat),
            () ->
                new WarmUp(options.maxWarmUpSeconds())
                    .run(row.runner(), () -> trial(row, seat.broker())));
      }
    }
    // One run of a long row cannot tell two builds apart.
    boolean asAsked = field.hasTwoBuilds() && options.runs != null;
    int wanted = asAsked ? runs : Math.min(options.runs(row.name()), row.maxRuns());
    for (int round = 1; round <= 2 * wanted && wanting(seats, wanted); round++) {
      List<Seat> order = field.hasTwoBuilds() && round % 2 == 0 ? seats.reversed() : seats;
      String label = round + "/" + wanted;
      if (shared != null && seats.stream().noneMatch(Seat::hasFailed)) {
        measureTogether(row, shared, order, label);
        continue;
      }
      for (Seat seat : order) {
        if (!seat.hasFailed()) {
          measure(row, seat, label);
        }
      }
    }
    for (Seat seat : seats) {
      finish(row, seat.broker());
    }
  }

  private static boolean wanting(List<Seat> seats, int wanted) {
    return seats.stream().anyMatch(seat -> !seat.hasFailed() && seat.log().quiet().size() < wanted);
  }

  /// A broker that is filled before the other gets other pages of memory, which can be slower to
  /// send.
  private void prepareTogether(RowSpec row, List<Seat> seats) throws IOException {
    stage(row, seats.getFirst().broker());
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Seat seat : seats) {
        Trial trial = trial(row, seat.broker());
        threads.execute(() -> attempt(row, List.of(seat), () -> row.runner().prepare(trial)));
      }
    }
  }

  private void measure(RowSpec row, Seat seat, String round) throws IOException {
    stage(row, seat.broker());
    attempt(
        row,
        List.of(seat),
        () -> {
          seat.broker().settle();
          note(row, seat, row.runner().run(trial(row, seat.broker())), round);
        });
  }

  private void measureTogether(RowSpec row, LoadRow load, List<Seat> seats, String round)
      throws IOException {
    stage(row, seats.getFirst().broker());
    attempt(
        row,
        seats,
        () -> {
          for (Seat seat : seats) {
            seat.broker().settle();
          }
          List<Measurement> measured =
              ShortTurns.run(load, seats.stream().map(seat -> trial(row, seat.broker())).toList());
          for (int i = 0; i < seats.size(); i++) {
            note(row, seats.get(i), measured.get(i), round);
          }
        });
  }

  /// A step that fails ends the row for all who take part in it.
  private void attempt(RowSpec row, List<Seat> seats, Step step) {
    try {
      step.run();
    } catch (IOException | RuntimeException e) {
      seats.forEach(seat -> failed(row, seat.broker(), seat.log(), e));
    }
  }

  private void finish(RowSpec row, BrokerUnderTest broker) throws IOException {
    stage(row, broker);
    try {
      row.runner().finish(trial(row, broker));
    } catch (LoadException | IOException | UncheckedIOException e) {
      System.err.printf(
          "bench: %s on %s left something behind: %s%n", row.name(), broker.name(), e);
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

  private Trial trial(RowSpec row, BrokerUnderTest broker) {
    List<Long> others =
        field.brokers().stream()
            .filter(each -> each != broker && each.isRunning())
            .map(BrokerUnderTest::pid)
            .toList();
    return new Trial(row.name(), broker, others, scale, ++number);
  }

  private void failed(RowSpec row, BrokerUnderTest broker, RunLog log, Throwable e) {
    String reason = e.getCause() == null ? e.getMessage() : e.getMessage() + ": " + e.getCause();
    log.fail(String.valueOf(reason));
    System.err.printf("bench: %-13s %-9s FAILED: %s%n", row.name(), broker.name(), reason);
    for (BrokerUnderTest each : field.brokers()) {
      if (each.hasDied()) {
        System.err.printf("bench: %s has died; its output ends:%n%s%n", each.name(), each.tail());
      }
    }
  }

  private void note(RowSpec row, Seat seat, Measurement run, String round) {
    seat.log().add(run);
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
        seat.broker().name(),
        round,
        text,
        PERCENT * run.foreign(),
        run.noisy(options.maxNoisePercent / PERCENT) ? " (noisy, does not count)" : "",
        row.has(Trait.PRINTS_RUNS) ? "; " + run.checked() : "");
  }
}

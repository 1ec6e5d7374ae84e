package io.millrace.benchmark.publish;

import io.millrace.benchmark.publish.Attempt.Status;
import io.millrace.benchmark.report.Measurement;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Runs one row. Its brokers take turns in every step, in reverse order every other round, so that
/// a host that changes its speed affects all of them. A broker that fails leaves the others to go
/// on.
final class Turns {
  /// The CPU time of some loads hardly falls with their rate, so a lower one only has to be
  /// carried.
  private static final int HALVINGS_FOR_IDLE_TIME = 3;

  /// A transaction's cost falls only at rates at which it no longer reaches every partition.
  private static final int MAX_HALVINGS = 10;

  private static final double MAX_SHARE_OF_CAPACITY = 0.6;
  private static final Duration FINISH_LIMIT = Duration.ofSeconds(30);

  /// One broker's cluster and clients.
  interface Contestant {
    String name();

    /// Connects the clients, and warms the broker up.
    void prepare() throws IOException;

    /// @param rate of [Step#COMMON] and [Step#FULL]
    Measurement run(Step step, double rate) throws IOException;

    /// The highest rate that it has delivered.
    double capacity();

    /// Disconnects the clients, and throws if a node has met a bug.
    void finish() throws IOException;

    /// Ends its nodes, so that they disturb no other broker. Its next row gets new ones.
    void discardNodes() throws IOException;
  }

  /// @param planned no further round begins if it would end later, unless a figure lacks a run
  /// @param deadline whatever still runs then is interrupted
  /// @param turn the longest time of one run
  record Limits(int runs, double maxNoise, Instant planned, Instant deadline, Duration turn) {}

  private interface Action {
    void run() throws IOException;
  }

  private final PublishedRow row;
  private final List<Contestant> active;
  private final Limits limits;
  private final List<Attempt> attempts = new ArrayList<>();

  Turns(PublishedRow row, List<? extends Contestant> contestants, Limits limits) {
    this.row = row;
    this.active = new ArrayList<>(contestants);
    this.limits = limits;
  }

  RowResult run() {
    Step main = row.workload() instanceof PublishedRow.Paced ? Step.COMMON : Step.FIXED;
    List.copyOf(active).forEach(it -> attempt(it, main, remaining(), it::prepare));
    switch (row.workload()) {
      case PublishedRow.Paced paced -> runPaced(paced.fullRate());
      case PublishedRow.Fixed fixed -> runFixed(Math.min(limits.runs, fixed.maxRuns()));
    }
    List.copyOf(active).forEach(it -> finish(it, main));
    return RowResult.of(row, attempts);
  }

  private void runFixed(int runs) {
    Instant start = Instant.now();
    for (int round = 0; continues(round, runs, start); round++) {
      start = Instant.now();
      take(round, active, Step.FIXED, 0);
    }
  }

  private void runPaced(double fullRate) {
    Instant start = Instant.now();
    take(0, active, Step.HIGHEST, 0);
    Instant searching = Instant.now();
    double common = commonRate(fullRate);
    start = start.plus(Duration.between(searching, Instant.now()));
    boolean hasFull = row.shows(Step.FULL) && common < fullRate;
    List<Contestant> fast =
        active.stream()
            .filter(it -> hasFull && it.capacity() >= Rates.DELIVERED_SHARE * fullRate)
            .toList();
    for (int round = 0; continues(round, limits.runs, start); round++) {
      if (round > 0) {
        start = Instant.now();
        take(round, active, Step.HIGHEST, 0);
      }
      take(round, active, Step.COMMON, common);
      take(round, fast, Step.FULL, fullRate);
    }
  }

  /// A round with a noisy run is repeated, within twice the rounds and the planned time. If noise
  /// has left a figure without any run, the row may take until its deadline.
  private boolean continues(int rounds, int runs, Instant lastStart) {
    List<Attempt> noisy = attempts.stream().filter(it -> it.status() == Status.NOISY).toList();
    RowResult result = RowResult.of(row, attempts);
    boolean lacksFigure =
        noisy.stream().anyMatch(it -> result.counted(it.broker(), it.step()).isEmpty());
    Instant end = lacksFigure ? limits.deadline : limits.planned;
    Instant now = Instant.now();
    return rounds == 0
        || (rounds < runs + Math.min(runs, noisy.size())
            && now.plus(Duration.between(lastStart, now)).isBefore(end));
  }

  /// Halves the rate until the slowest broker carries it with time to spare.
  private double commonRate(double fullRate) {
    int halvings = 0;
    if (!active.isEmpty()) {
      Contestant slowest =
          Collections.min(active, Comparator.comparingDouble(Contestant::capacity));
      while (halvings < MAX_HALVINGS && objects(slowest, fullRate / (1 << halvings), halvings)) {
        halvings++;
      }
    }
    return fullRate / (1 << halvings);
  }

  private boolean objects(Contestant it, double rate, int halvings) {
    if (rate > MAX_SHARE_OF_CAPACITY * it.capacity()) {
      return true;
    }
    int cores = halvings < HALVINGS_FOR_IDLE_TIME ? Runtime.getRuntime().availableProcessors() : 0;
    int before = attempts.size();
    attempt(
        it,
        Step.COMMON,
        turn(),
        () -> {
          Measurement run = it.run(Step.COMMON, rate);
          Optional<String> objection = Rates.objection(rate, run, cores);
          Attempt probe = Attempt.counted(it.name(), Step.COMMON, rate, run);
          objection.ifPresent(reason -> record(probe.discarded(Status.OVERLOADED, reason)));
        });
    return attempts.size() > before && active.contains(it);
  }

  private void take(int round, List<Contestant> contestants, Step step, double rate) {
    for (Contestant it : List.copyOf(round % 2 == 0 ? contestants : contestants.reversed())) {
      if (active.contains(it)) {
        Duration limit = step == Step.FIXED ? remaining() : turn();
        attempt(it, step, limit, () -> record(judge(it, step, rate, it.run(step, rate))));
      }
    }
  }

  private Attempt judge(Contestant it, Step step, double rate, Measurement run) {
    Attempt attempt = Attempt.counted(it.name(), step, rate, run);
    String noise =
        String.format(Locale.ROOT, "other work took %.0f %% of the machine", 100 * run.foreign());
    return run.noisy(limits.maxNoise) ? attempt.discarded(Status.NOISY, noise) : attempt;
  }

  private void attempt(Contestant it, Step step, Duration limit, Action action) {
    if (!succeeds(it, step, limit, action)) {
      finish(it, step);
    }
  }

  /// Nodes that were only too slow are kept, because new ones would have to warm up again.
  private void finish(Contestant it, Step step) {
    active.remove(it);
    boolean isClean = succeeds(it, step, FINISH_LIMIT, it::finish);
    if (!isClean || RowResult.of(row, attempts).has(it.name(), Status.FAILED)) {
      var _ = succeeds(it, step, FINISH_LIMIT, it::discardNodes);
    }
  }

  private boolean succeeds(Contestant it, Step step, Duration limit, Action action) {
    if (!limit.isPositive()) {
      record(Attempt.unmeasured(it.name(), step, Status.TIMED_OUT, "the row's time was over"));
      return false;
    }
    var timer = new TimeLimit(limit);
    try (timer) {
      action.run();
      return true;
    } catch (IOException | RuntimeException e) {
      if (timer.hasExpired()) {
        record(
            Attempt.unmeasured(
                it.name(),
                step,
                Status.TIMED_OUT,
                "interrupted after " + limit.toSeconds() + " s"));
      } else {
        e.printStackTrace();
        String reason = e.getMessage() + (e.getCause() == null ? "" : ": " + e.getCause());
        record(
            Attempt.unmeasured(
                it.name(), step, Status.FAILED, reason.lines().findFirst().orElse("")));
      }
      return false;
    }
  }

  private void record(Attempt attempt) {
    attempts.add(attempt);
    System.err.printf("bench: %-13s %s%n", row.name(), ResultsPage.describe(attempt));
  }

  private Duration remaining() {
    return Duration.between(Instant.now(), limits.deadline);
  }

  private Duration turn() {
    return remaining().compareTo(limits.turn) < 0 ? remaining() : limits.turn;
  }
}

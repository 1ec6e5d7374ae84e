package io.millrace.benchmark.fleet;

import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.load.SteadyLoad;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.OtherWork;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.PacedLoad;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.toolkit.load.LoadRun;
import io.millrace.toolkit.load.RateSearch;
import io.millrace.toolkit.load.Step;
import io.millrace.toolkit.load.client.LoadShape;
import io.millrace.toolkit.load.client.Verdict;
import java.time.Duration;
import java.util.Map;
import java.util.function.DoublePredicate;

/// The clients of `millrace load`. All runs of a broker share them and their topic.
public final class FleetLoad implements SteadyLoad, PacedLoad {
  public static final int RATE = 2_000;
  private static final double LOW_RATE = 500;
  private static final RateSearch SEARCH = new RateSearch(10, 250, 10_000_000);
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final int MAX_SECONDS = 3_600;
  private static final Figures FIGURES =
      Figures.APPLICATION
          .and(Metric.CPU_MICROS_PER_RECORD, Metric.LOOP_USER_TO_KERNEL)
          .and(Metric.LOOP_USER_MICROS, Metric.LOOP_KERNEL_MICROS);

  private final Trial trial;
  private final LoadShape shape;
  private final LoadRun generator;
  private int reportedSeconds;
  private boolean hasEnded;

  public FleetLoad(Trial trial) {
    this(trial, LoadShape.FLEET, LoadRun.DEFAULT_REPLICAS);
  }

  /// Creates a topic and connects all clients.
  public FleetLoad(Trial trial, LoadShape shape, int replicas) {
    this(trial, shape, replicas, Map.of());
  }

  /// @param settings of the topic
  public FleetLoad(Trial trial, LoadShape shape, int replicas, Map<String, String> settings) {
    this.trial = trial;
    this.shape = shape;
    generator =
        trial.own(new LoadRun(trial.client().settings(), shape, trial.row() + "-", TIMEOUT));
    generator.createTopic(replicas, settings);
    generator.connect(LoadRun.defaultThreads());
    // Otherwise the first collections would copy all connections during a measurement.
    System.gc();
  }

  /// Measures CPU and latency at a fixed rate.
  public Runner paced(double rate) {
    return Runner.of(_ -> measure(rate, seconds() / 2), _ -> measure(rate, seconds()));
  }

  /// Also measures the latency at a low rate, and the highest rate with a p99 below 10 ms.
  public Runner searching() {
    return Runner.of(paced(RATE)::warmUp, _ -> search(measure(RATE, seconds())).noting(check()));
  }

  /// In a full run, as long as the interval of Millrace's flushes.
  private double seconds() {
    return 2 * trial.scale().seconds();
  }

  @Override
  public Measurement measure(double rate, double seconds) {
    Meter meter = trial.meter();
    Step step = generator.run(rate, seconds);
    Usage usage = meter.stop();
    trial.note(step.description());
    return FIGURES.measure(usage, outcome(step)).noting(step.description()).noting(check());
  }

  public Outcome send(double rate, double seconds) {
    return outcome(generator.run(rate, seconds));
  }

  private Outcome outcome(Step step) {
    return Outcome.of(
            step.acknowledged(), step.acknowledged() * shape.recordBytes(), step.seconds())
        .withLatency(generator.latencyMicros());
  }

  private Measurement search(Measurement fixed) {
    var otherWork = new OtherWork();
    double lowMs = measure(LOW_RATE, seconds() / 2).value(Metric.P99_MS);
    double lower = lowMs < SEARCH.targetMs() ? RATE / 2.0 : SEARCH.minRate();
    double first = fixed.value(Metric.P99_MS) < SEARCH.targetMs() ? 2 * RATE : lower;
    var found = generator.search(SEARCH, first, seconds(), step -> trial.note(step.description()));
    return fixed
        .with(Metric.LOW_RATE_P99_MS, lowMs)
        .with(Metric.RATE_WITHIN_10_MS, found.rate())
        .disturbedBy(otherWork.share())
        .noting(found.description());
  }

  @Override
  public String topic() {
    return generator.topic();
  }

  @Override
  public String runUntil(double rate, DoublePredicate isLast) {
    reportedSeconds = -1;
    hasEnded = false;
    generator.run(rate, MAX_SECONDS, () -> report(isLast));
    return check();
  }

  @Override
  public double p99Ms() {
    return generator.latencyMicros().getValueAtPercentile(99) / 1e3;
  }

  private boolean report(DoublePredicate isLast) {
    double[] p99Ms = generator.timeline().latency().values();
    if (reportedSeconds < 0) {
      // The current second may have begun before this step.
      reportedSeconds = p99Ms.length + 1;
    }
    while (!hasEnded && reportedSeconds < p99Ms.length) {
      hasEnded = isLast.test(p99Ms[reportedSeconds++]);
    }
    return hasEnded;
  }

  /// Fails unless every acknowledged record was read once, in order.
  public String check() {
    Verdict verdict = generator.verdict();
    LoadException.require(verdict.passed(), verdict.description());
    return verdict.description();
  }
}

package io.millrace.benchmark.fleet;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Outcome;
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
import io.millrace.toolkit.load.Step;
import io.millrace.toolkit.load.client.LoadShape;
import io.millrace.toolkit.load.client.Verdict;
import java.time.Duration;
import java.util.Map;

/// The clients of `millrace load --checkout`. All runs of a broker share them and their topics. A
/// request is one transaction, and a record is one order.
public final class CheckoutLoad implements PacedLoad {
  /// Orders a second for [LoadShape#CHECKOUT], which commits in batches: two million a minute.
  public static final int RATE = 33_334;

  /// A commit for each order.
  public static final LoadShape EACH = LoadShape.checkout(24, 24, 250, 0);

  public static final int EACH_RATE = 500;

  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Figures FIGURES =
      Figures.LATENCY
          .and(Metric.RECORDS_PER_SECOND, Metric.REQUESTS_PER_SECOND, Metric.CPU_PERCENT)
          .and(Metric.CPU_MICROS_PER_RECORD, Metric.CPU_MICROS_PER_REQUEST, Metric.IDLE_CORES);

  private final Trial trial;
  private final LoadRun generator;
  private final LoadShape shape;
  private final int rate;
  private int kills;

  public CheckoutLoad(Trial trial, LoadShape shape, int rate) {
    this.trial = trial;
    this.shape = shape;
    this.rate = rate;
    generator =
        trial.own(new LoadRun(trial.client().settings(), shape, trial.row() + "-", TIMEOUT));
    generator.createTopic(LoadRun.DEFAULT_REPLICAS, Map.of());
    generator.connect(1);
  }

  public Runner steady() {
    return this::measure;
  }

  /// Kills one node per run, as the orders begin. The longest latency is the gap.
  public Runner throughKill() {
    return Runner.of(
        this::measure,
        run -> {
          BrokerUnderTest node = run.cluster().node(kills++ % run.cluster().size() + 1);
          run.onClose(() -> run.admin().topic(generator.topic()).awaitInSync());
          run.onClose(node::ensureRunning);
          var otherWork = new OtherWork();
          Step step =
              generator.run(
                  rate,
                  seconds(run),
                  () -> {
                    if (node.isRunning()) {
                      node.kill();
                    }
                    return false;
                  });
          var values =
              Map.of(
                  Metric.GAP_MAX_MS,
                  step.maxMs(),
                  Metric.P99_MS,
                  step.p99Ms(),
                  Metric.RECORDS_PER_SECOND,
                  (double) rate);
          return new Measurement(values, otherWork.share(), account());
        });
  }

  Measurement measure(Trial run) {
    return measure(rate, seconds(run));
  }

  @Override
  public Measurement measure(double ordersPerSecond, double seconds) {
    long commitsBefore = generator.commit();
    Meter meter = trial.meter();
    Step step = generator.run(ordersPerSecond, seconds);
    Usage usage = meter.stop();
    trial.note(step.description());
    var outcome =
        new Outcome(
            generator.commit() - commitsBefore,
            step.acknowledged(),
            step.acknowledged() * shape.recordBytes(),
            step.seconds(),
            generator.latencyMicros());
    return FIGURES.measure(usage, outcome).noting(account());
  }

  private static double seconds(Trial run) {
    return 2 * run.scale().seconds();
  }

  /// Fails unless every acknowledged order has exactly one invoice.
  String account() {
    Verdict verdict = generator.verdict();
    LoadException.require(verdict.passed(), verdict.description());
    return verdict.description();
  }
}

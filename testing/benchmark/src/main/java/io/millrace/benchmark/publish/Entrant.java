package io.millrace.benchmark.publish;

import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.row.WarmUp;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One broker in one published row, with real nodes and clients.
final class Entrant implements Turns.Contestant {
  /// The share of a run's length for which a rate is offered in the search for the highest.
  private static final double OVERLOAD_LENGTH = 0.5;

  private final PublishedRow row;
  private final Trial trial;
  private final Clusters clusters;
  private final double warmUpSeconds;
  private @Nullable Rates rates;
  private @Nullable Runner runner;

  Entrant(PublishedRow row, Trial trial, Clusters clusters, double warmUpSeconds) {
    this.row = row;
    this.trial = trial;
    this.clusters = clusters;
    this.warmUpSeconds = warmUpSeconds;
  }

  @Override
  public String name() {
    return trial.product().name();
  }

  @Override
  public void prepare() throws IOException {
    trial.use(clusters.of(trial.product()));
    trial.onClose(trial.cluster()::requireSound);
    Runner warming =
        switch (row.workload()) {
          case PublishedRow.Paced paced -> {
            rates = new Rates(paced.clients().apply(trial), paced.fullRate());
            yield _ -> rates().warmUp(seconds());
          }
          case PublishedRow.Fixed fixed -> {
            runner = fixed.clients().prepare(trial);
            yield runner;
          }
        };
    if (row.warmUpSeconds() > 0) {
      new WarmUp(warmUpSeconds).runWithPriority(warming, trial);
    }
  }

  @Override
  public Measurement run(Step step, double rate) throws IOException {
    clusters.settle();
    System.gc(); // The clients of all brokers share this heap.
    var waiting = new Meter(() -> clusters.pidsExcept(name()), false);
    Measurement run;
    try (Trial turn = trial.nested()) {
      run =
          switch (step) {
            case COMMON, FULL -> rates().measure(rate, seconds());
            case HIGHEST -> rates().highest(OVERLOAD_LENGTH * seconds());
            case FIXED -> Objects.requireNonNull(runner).run(turn);
          };
    }
    Usage others = waiting.stop();
    double cores = others.brokerCpuSeconds() / others.seconds();
    if (run.values().get(Metric.IDLE_CORES) instanceof Double idle) {
      run = run.with(Metric.IDLE_CORES, Math.max(0, idle - cores));
    }
    return run.with(Metric.WAITING_CPU_PERCENT, 100 * cores);
  }

  @Override
  public double capacity() {
    return rates().capacity();
  }

  @Override
  public void finish() {
    trial.close();
  }

  @Override
  public void discardNodes() throws IOException {
    clusters.discard(name());
  }

  private Rates rates() {
    return Objects.requireNonNull(rates);
  }

  private double seconds() {
    return trial.scale().seconds();
  }
}

package io.millrace.benchmark.rolling;

import io.millrace.benchmark.load.SteadyLoad;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import java.util.List;
import java.util.stream.IntStream;

/// Measures the p99 of a rolling restart, that of its worst second, and the time until latency has
/// settled.
///
/// A saturated machine would show only queueing. So the rate is limited by the number of cores, and
/// Kafka's is halved until half a core is idle. Builds of Millrace always get the same rate.
public record RollingRestart(SteadyLoad load, double maxRate) implements Runner {
  private static final int RATE_PER_CORE = 500;
  private static final double IDLE_CORES = 0.5;
  private static final int MAX_HALVINGS = 3;

  public RollingRestart {
    maxRate = Math.min(maxRate, RATE_PER_CORE * Runtime.getRuntime().availableProcessors());
  }

  @Override
  public Measurement warmUp(Trial run) {
    return Figures.COSTS.measure(probe(run, maxRate));
  }

  /// Reports the JIT compilation from before the first restart.
  @Override
  public Measurement run(Trial run) {
    double rate = maxRate;
    Usage usage = probe(run, rate);
    Measurement before = Figures.of(Metric.JIT_PERCENT).measure(usage);
    for (int i = 0; run.isKafka() && i < MAX_HALVINGS && idleCores(usage) < IDLE_CORES; i++) {
      rate /= 2;
      usage = probe(run, rate);
    }
    return new RestartRun(
            run, load, IntStream.rangeClosed(1, run.cluster().size()).boxed().toList())
        .measure(rate)
        .with(Metric.JIT_PERCENT, before.value(Metric.JIT_PERCENT));
  }

  /// Restarts only a node that is not the active controller, at the same rate on any broker.
  public static Measurement ofOneNode(Trial run, SteadyLoad load, double rate) {
    int id = run.admin().quorum().leaderId() % run.cluster().size() + 1;
    return new RestartRun(run, load, List.of(id)).measure(rate);
  }

  /// JIT compilation counts as idle time: a lower rate would not end it.
  private static double idleCores(Usage usage) {
    return usage.idleCores() + usage.threads().compilerSeconds() / usage.seconds();
  }

  private Usage probe(Trial run, double rate) {
    Meter meter = run.meter();
    load.runUntil(rate, _ -> meter.seconds() >= run.scale().seconds());
    return meter.stop();
  }
}

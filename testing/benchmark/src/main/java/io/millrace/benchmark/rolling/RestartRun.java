package io.millrace.benchmark.rolling;

import io.millrace.admin.plot.TimePlot;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.SteadyLoad;
import io.millrace.benchmark.proc.OtherWork;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One rolling restart under a load, which continues until its latency has settled.
final class RestartRun {
  /// After the last election, in multiples of the calm time.
  private static final int MAX_WAITS = 4;

  private final Trial run;
  private final SteadyLoad load;
  private final List<Integer> ids;
  private final int calmSeconds;
  private final LatencySeries series;
  private @Nullable Future<Restarts.Log> restarts;

  /// @param ids the nodes to restart
  RestartRun(Trial run, SteadyLoad load, List<Integer> ids) {
    this.run = run;
    this.load = load;
    this.ids = ids;
    calmSeconds = (int) Math.ceil(2 * run.scale().seconds());
    series = new LatencySeries(calmSeconds);
  }

  Measurement measure(double rate) {
    OtherWork otherWork = new OtherWork();
    String checked;
    try (ExecutorService operator = Executors.newSingleThreadExecutor()) {
      try {
        checked = load.runUntil(rate, p99Ms -> onSecond(p99Ms, operator));
      } finally {
        operator.shutdownNow();
      }
    }
    if (restarts == null || restarts.state() != Future.State.SUCCESS) {
      throw new LoadException(
          "the restarts failed", restarts == null ? null : restarts.exceptionNow());
    }
    Restarts.Log log = restarts.resultNow();
    boolean settled = series.hasSettledSince((int) log.endSecond());
    int calmSince = settled ? series.calmSince() : series.seconds();
    return new Measurement(
            Map.of(
                Metric.RECORDS_PER_SECOND, rate,
                Metric.P99_MS, load.p99Ms(),
                Metric.UNDISTURBED_P99_MS, series.undisturbedMs(),
                Metric.WORST_P99_MS, series.worstMs(),
                Metric.SETTLE_SECONDS, Math.max(0, calmSince - log.lastNodeSecond())),
            otherWork.share(),
            settled ? checked : checked + "; latency had NOT settled when the run ended")
        .withLatency(
            new TimePlot(
                "end-to-end latency, p99 of each second",
                "ms",
                true,
                1,
                series.values(),
                log.marks()));
  }

  /// @return whether the run is over
  private boolean onSecond(double p99Ms, ExecutorService operator) {
    series.add(p99Ms);
    if (restarts == null) {
      long originNanos = System.nanoTime() - TimeUnit.SECONDS.toNanos(1);
      restarts =
          operator.submit(
              new Restarts(
                  run.cluster(),
                  ids,
                  run.admin().topic(load.topic()),
                  Duration.ofSeconds(calmSeconds),
                  run.isKafka(),
                  originNanos));
    }
    if (restarts.state() != Future.State.SUCCESS) {
      return restarts.isDone();
    }
    int end = (int) restarts.resultNow().endSecond();
    return series.hasSettledSince(end) || series.seconds() >= end + MAX_WAITS * calmSeconds;
  }
}

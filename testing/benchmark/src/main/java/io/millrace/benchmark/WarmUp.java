package io.millrace.benchmark;

import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/// Decides when a broker is warm: after two consecutive runs in which its JIT compilers and those
/// of the load generator were nearly idle. One run could fall between two bursts of compilation.
final class WarmUp {
  private static final int SETTLED_RUNS = 2;
  private static final double CLIENT_COMPILER_CORES = 0.05;

  private final double maxSeconds;
  private double elapsedSeconds;
  private int settledRuns;

  WarmUp(double maxSeconds) {
    this.maxSeconds = maxSeconds;
  }

  /// Records a run, and returns whether another is needed. A row that does not report compilation
  /// gets one run.
  boolean continuesAfter(Measurement run, double seconds, double clientCompilerSeconds) {
    if (!(run.values().get(Metric.JIT_PERCENT) instanceof Double percent)) {
      return false;
    }
    elapsedSeconds += seconds;
    boolean settled =
        percent <= Measurement.WARM_JIT_PERCENT
            && clientCompilerSeconds <= CLIENT_COMPILER_CORES * seconds;
    settledRuns = settled ? settledRuns + 1 : 0;
    return settledRuns < SETTLED_RUNS && elapsedSeconds < maxSeconds;
  }

  /// Runs the row at least once.
  void run(Runner runner, Trial trial) throws IOException {
    var compiler = ManagementFactory.getCompilationMXBean();
    for (boolean more = true; more; ) {
      long startNanos = System.nanoTime();
      long compiledMs = compiler.getTotalCompilationTime();
      trial.settle();
      Measurement run;
      try (Trial nested = trial.nested()) {
        run = runner.warmUp(nested);
      }
      more =
          continuesAfter(
              run,
              (System.nanoTime() - startNanos) / 1e9,
              (compiler.getTotalCompilationTime() - compiledMs) / 1e3);
      if (run.values().get(Metric.JIT_PERCENT) instanceof Double percent) {
        trial.note(
            "warm-up, %.0f s: JIT compilation takes %.0f %% of its CPU"
                .formatted(elapsedSeconds, percent));
      }
    }
  }
}

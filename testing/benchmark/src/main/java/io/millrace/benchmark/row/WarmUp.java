package io.millrace.benchmark.row;

import io.millrace.benchmark.broker.Command;
import io.millrace.benchmark.proc.ProcStat;
import io.millrace.benchmark.proc.ThreadCpu;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Decides when a broker is warm: after two consecutive runs in which its JIT compilers and those
/// of the load generator were nearly idle. One run could fall between two bursts of compilation.
public final class WarmUp {
  private static final int SETTLED_RUNS = 2;
  private static final double CLIENT_COMPILER_CORES = 0.05;
  private static final int COMPILER_NICE_STEPS = 10;

  private final double maxSeconds;
  private double elapsedSeconds;
  private int settledRuns;

  public WarmUp(double maxSeconds) {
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

  /// As [#run], but the compilers have a higher priority meanwhile: beside the many threads of a
  /// saturated broker, they would get only a fifth of the CPU.
  public void runWithPriority(Runner runner, Trial trial) throws IOException {
    int nice = ProcStat.nice(Files.readString(Path.of("/proc/self/stat")));
    reniceCompilers(trial, nice - COMPILER_NICE_STEPS);
    try {
      run(runner, trial);
    } finally {
      reniceCompilers(trial, nice);
    }
  }

  private static void reniceCompilers(Trial trial, int nice) {
    List<Long> pids = new ArrayList<>(trial.pids());
    pids.add(ProcessHandle.current().pid());
    List<String> command =
        new ArrayList<>(List.of("renice", "--priority", Integer.toString(nice), "-p"));
    ThreadCpu.compilersOf(pids).forEach(thread -> command.add(thread.toString()));
    try {
      Command.run(command, Path.of("/"));
    } catch (IOException _) {
      trial.note("the priority of a JIT compiler thread is unchanged; raising it needs root");
    }
  }

  /// Runs the row at least once.
  public void run(Runner runner, Trial trial) throws IOException {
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

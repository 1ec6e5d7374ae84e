package io.millrace.simulation.explore;

import io.millrace.simulation.RunResult;
import io.millrace.simulation.SeedRunner;
import io.millrace.simulation.generator.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Runs seed after seed on several threads, each with a loader of its own.
public final class Explorer {

  /// A loader is thrown away after so many runs: what borrowed statics may have gathered goes with
  /// it. A new one costs half a minute of CPU, since its classes are compiled anew.
  private static final int RUNS_A_LOADER = 4_000;

  private final ScenarioMatrix matrix;
  private final Supplier<SeedRunner> runners;
  private final Totals totals = new Totals();
  private Optional<PairFile> pairs = Optional.empty();

  /// @param runners makes one for each thread, and a new one now and then
  public Explorer(ScenarioMatrix matrix, Supplier<SeedRunner> runners) {
    this.matrix = matrix;
    this.runners = runners;
  }

  /// Builds programs around the pairs that the file lacks, and adds each run to it. Once none is
  /// left, the matrix draws the programs.
  public void targetMissingPairs(Path path) throws IOException {
    var file = new PairFile(path);
    file.open().forEach(totals::addEarlierRun);
    pairs = Optional.of(file);
  }

  /// The sums so far; grows while [#explore] runs.
  public Totals totals() {
    return totals;
  }

  /// Explores and returns when all is done.
  ///
  /// @param first the first seed; the others follow it
  /// @param onFailure gets each failing run, on the thread and with the runner that ran it
  public void explore(
      long first, Limits limits, int threads, BiConsumer<RunResult, SeedRunner> onFailure)
      throws InterruptedException {
    long began = System.nanoTime();
    BooleanSupplier goesOn =
        () ->
            System.nanoTime() - began < limits.minutes() * 60e9
                && totals.virtualDays() < limits.virtualDays();
    AtomicLong next = new AtomicLong(first);
    List<Throwable> broken = new ArrayList<>();
    List<Thread> workers = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      Thread worker =
          new Thread(() -> work(next, first, limits.seeds(), goesOn, onFailure), "simulation-" + i);
      worker.setUncaughtExceptionHandler((_, thrown) -> {
        synchronized (broken) {
          broken.add(thrown);
        }
      });
      worker.start();
      workers.add(worker);
    }
    for (Thread worker : workers) {
      worker.join();
    }
    if (!broken.isEmpty()) {
      throw new IllegalStateException("the simulator itself failed", broken.getFirst());
    }
  }

  private void work(
      AtomicLong next,
      long first,
      long seeds,
      BooleanSupplier goesOn,
      BiConsumer<RunResult, SeedRunner> onFailure) {
    SeedRunner runner = runners.get();
    int runs = 0;
    long seed;
    while (goesOn.getAsBoolean() && (seed = next.getAndIncrement()) - first < seeds) {
      if (++runs % RUNS_A_LOADER == 0) {
        runner = runners.get();
      }
      RunResult result = run(runner, seed);
      totals.add(result);
      pairs.ifPresent(file -> file.append(result.effects()));
      if (result.failed()) {
        onFailure.accept(result, runner);
      }
    }
  }

  /// A run that the simulator cannot even end counts as failed, so that the others go on.
  private RunResult run(SeedRunner runner, long seed) {
    String scenario = select(seed);
    try {
      return runner.run(seed, scenario);
    } catch (IllegalStateException e) {
      return RunResult.broken(seed, scenario, e);
    }
  }

  private String select(long seed) {
    return pairs
        .flatMap(_ -> totals.select(seed))
        .map(effects -> Programs.around(seed, effects).toString())
        .orElseGet(() -> matrix.source(seed));
  }
}

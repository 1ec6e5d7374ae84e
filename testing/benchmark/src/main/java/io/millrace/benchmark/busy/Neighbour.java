package io.millrace.benchmark.busy;

import io.millrace.benchmark.load.Background;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Other clients, which repeat a round of work on their own thread until the run ends.
public final class Neighbour {
  private final @Nullable Metric metric;
  private double amount;
  private long nanos;

  @FunctionalInterface
  public interface Start {
    Neighbour at(Trial run) throws IOException;
  }

  @FunctionalInterface
  interface Round {
    /// Returns the requests or megabytes that it has completed.
    double run() throws IOException;
  }

  /// @param metric reports the work per second
  Neighbour(Trial run, @Nullable Metric metric, Round round) {
    this.metric = metric;
    run.own(
        new Background(
            "neighbour",
            isStopped -> {
              while (!isStopped.getAsBoolean()) {
                long startNanos = System.nanoTime();
                add(round.run(), System.nanoTime() - startNanos);
              }
            }));
  }

  private synchronized void add(double done, long elapsedNanos) {
    amount += done;
    nanos += elapsedNanos;
  }

  synchronized void reset() {
    amount = 0;
    nanos = 0;
  }

  /// Adds the rate of the rounds that have ended since [#reset].
  public synchronized Measurement addTo(Measurement measured) {
    return metric == null || nanos == 0 ? measured : measured.with(metric, 1e9 * amount / nanos);
  }

  /// Another row's load beside a neighbour. The broker's CPU is that of both.
  public static Runner beside(Runner load, Start neighbour) {
    return run -> neighbour.at(run).addTo(load.run(run));
  }
}

package io.millrace.benchmark.row;

import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.io.IOException;
import java.util.function.Function;

/// The connected clients of one run.
///
/// @param limit of the whole run
/// @param step sends until a limit, and waits for the requests in flight
public record Load(Limit limit, Function<Limit, Outcome> step, Figures figures, Check check) {
  /// Verifies the records after the measurement, and adds its findings.
  @FunctionalInterface
  public interface Check {
    Measurement apply(Measurement measured) throws IOException;
  }

  /// Runs briefly, so that the first requests of each connection are not measured.
  public Load warmed(Trial run) {
    var _ = step.apply(Limit.seconds(run.scale().warmSeconds()));
    return this;
  }

  Meter meter(Trial run) {
    return new Meter(run::pids, figures.metrics().contains(Metric.ALLOCATED_PER_REQUEST));
  }

  /// Without the check.
  public Measurement measure(Trial run) {
    Meter meter = meter(run);
    Outcome outcome = step.apply(limit);
    return figures.measure(meter.stop(), outcome);
  }
}

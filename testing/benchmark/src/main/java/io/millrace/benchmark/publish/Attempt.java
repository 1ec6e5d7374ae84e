package io.millrace.benchmark.publish;

import io.millrace.admin.plot.TimePlot;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// One run of a row on one broker, or the failure to run it.
///
/// @param rate the offered records per second, in [Step#COMMON] and [Step#FULL]; otherwise 0
/// @param note what a counted run has verified, or why the attempt was discarded
/// @param p99MsBySecond empty unless the row reports it
record Attempt(
    String broker,
    Step step,
    double rate,
    Status status,
    String note,
    Map<Metric, Double> values,
    List<Double> p99MsBySecond) {

  enum Status {
    COUNTED,
    /// Other programs took too much of the machine.
    NOISY,
    /// Its rate was too high to be the common one.
    OVERLOADED,
    /// It was interrupted or not begun.
    TIMED_OUT,
    /// The broker's other runs of the row give no figure either.
    FAILED,
    /// The row was run again.
    REPLACED
  }

  static Attempt counted(String broker, Step step, double rate, Measurement run) {
    List<Double> seconds =
        run.latency() instanceof TimePlot plot
            ? Arrays.stream(plot.values()).boxed().toList()
            : List.of();
    return new Attempt(broker, step, rate, Status.COUNTED, run.checked(), run.values(), seconds);
  }

  static Attempt unmeasured(String broker, Step step, Status status, String reason) {
    return new Attempt(broker, step, 0, status, reason, Map.of(), List.of());
  }

  Attempt discarded(Status newStatus, String reason) {
    return new Attempt(broker, step, rate, newStatus, reason, values, p99MsBySecond);
  }

  boolean counts() {
    return status == Status.COUNTED;
  }
}

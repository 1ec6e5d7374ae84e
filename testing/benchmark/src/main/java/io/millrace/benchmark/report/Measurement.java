package io.millrace.benchmark.report;

import io.millrace.admin.plot.TimePlot;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The outcome of one run of one row on one broker.
///
/// @param values what was measured
/// @param foreign share of the machine (0 to 1) that other work took during the run
/// @param checked what the run read back to believe its own figures, in words
/// @param threadCosts CPU seconds per GB by thread pool, if the row reports them
/// @param latency the p99 of each second, if the row reports it
public record Measurement(
    Map<Metric, Double> values,
    double foreign,
    String checked,
    Map<String, Double> threadCosts,
    @Nullable TimePlot latency) {
  /// The JIT compilers' largest share of the broker's CPU time in a warm run.
  public static final double WARM_JIT_PERCENT = 5;

  public Measurement(Map<Metric, Double> values, double foreign, String checked) {
    this(values, foreign, checked, Map.of());
  }

  public Measurement(
      Map<Metric, Double> values, double foreign, String checked, Map<String, Double> threadCosts) {
    this(values, foreign, checked, threadCosts, null);
  }

  public Measurement {
    values = new EnumMap<>(values);
  }

  /// The value of a metric that the row is known to report.
  public double value(Metric metric) {
    return Objects.requireNonNull(values.get(metric), metric.name());
  }

  public Measurement with(Metric metric, double value) {
    Map<Metric, Double> all = new EnumMap<>(values);
    all.put(metric, value);
    return new Measurement(all, foreign, checked, threadCosts, latency);
  }

  /// Appends to [#checked].
  public Measurement noting(String text) {
    String all = checked.isEmpty() ? text : checked + "; " + text;
    return new Measurement(values, foreign, all, threadCosts, latency);
  }

  public Measurement withForeign(double share) {
    return new Measurement(values, share, checked, threadCosts, latency);
  }

  /// A run of several steps is as noisy as its noisiest one.
  public Measurement disturbedBy(double share) {
    return withForeign(Math.max(foreign, share));
  }

  public Measurement withLatency(TimePlot plot) {
    return new Measurement(values, foreign, checked, threadCosts, plot);
  }

  /// Whether other work took more than `limit` (0 to 1) of the machine, so that the run is not a
  /// result.
  public boolean noisy(double limit) {
    return foreign > limit;
  }
}

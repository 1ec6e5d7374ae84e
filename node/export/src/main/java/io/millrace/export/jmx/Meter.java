package io.millrace.export.jmx;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Derives the attributes of Kafka's meters from a counter that is read at irregular intervals.
///
/// The moving averages decay exponentially, as Kafka's do. Each is divided by its total weight, so
/// that a young meter reports the rate since its start. One thread.
final class Meter {
  private static final double[] WINDOW_NANOS = {60e9, 300e9, 900e9};

  private final long startNanos;
  private final double[] weightedRates = new double[WINDOW_NANOS.length];
  private final double[] weights = new double[WINDOW_NANOS.length];
  private long lastNanos;
  private long lastReading;
  private long count;

  Meter(long reading, long nanos) {
    lastReading = reading;
    startNanos = nanos;
    lastNanos = nanos;
  }

  /// Counts the increase since the last reading. A decrease counts as none.
  ///
  /// @return the increase
  long onReading(long reading, long nanos) {
    long increase = Math.max(0, reading - lastReading);
    lastReading = reading;
    add(increase, nanos);
    return increase;
  }

  /// Counts a fraction of the nanoseconds since the last call.
  void onFraction(double fraction, long nanos) {
    add(Math.round(fraction * (nanos - lastNanos)), nanos);
  }

  private void add(long events, long nanos) {
    double elapsed = Math.max(1, nanos - lastNanos);
    for (int i = 0; i < WINDOW_NANOS.length; i++) {
      double weight = -Math.expm1(-elapsed / WINDOW_NANOS[i]);
      weightedRates[i] += weight * (events / elapsed - weightedRates[i]);
      weights[i] += weight * (1 - weights[i]);
    }
    count += events;
    lastNanos = nanos;
  }

  Map<String, Object> attributes(String eventType, TimeUnit unit) {
    double unitNanos = unit.toNanos(1);
    return Map.of(
        "Count", count,
        "EventType", eventType,
        "RateUnit", unit,
        "MeanRate", unitNanos * count / Math.max(1, lastNanos - startNanos),
        "OneMinuteRate", unitNanos * weightedRates[0] / weights[0],
        "FiveMinuteRate", unitNanos * weightedRates[1] / weights[1],
        "FifteenMinuteRate", unitNanos * weightedRates[2] / weights[2]);
  }
}

package io.millrace.export.jmx;

import com.yammer.metrics.core.Histogram;
import io.millrace.network.request.traffic.TimeCounts;
import java.util.HashMap;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;

/// The attributes of Kafka's histograms. As in Kafka, only the percentiles describe recent values.
final class Histograms {
  private static final Map<String, Double> PERCENTILES =
      Map.of(
          "50thPercentile", 0.5,
          "75thPercentile", 0.75,
          "95thPercentile", 0.95,
          "98thPercentile", 0.98,
          "99thPercentile", 0.99,
          "999thPercentile", 0.999);

  private Histograms() {}

  static Map<String, Object> of(Histogram from) {
    return of(
        from.count(),
        from.min(),
        from.max(),
        from.mean(),
        from.stdDev(),
        from.getSnapshot()::getValue);
  }

  /// Converts microseconds to milliseconds.
  ///
  /// @param earlier an earlier state of `all`
  static Map<String, Object> ofMicros(TimeCounts all, TimeCounts earlier) {
    TimeCounts since = all.since(earlier);
    TimeCounts recent = since.count() == 0 ? all : since;
    double mean = all.moment(1);
    return of(
        all.count(),
        all.quantile(0) / 1e3,
        all.quantile(1) / 1e3,
        mean / 1e3,
        Math.sqrt(Math.max(0, all.moment(2) - mean * mean)) / 1e3,
        share -> recent.quantile(share) / 1e3);
  }

  static Map<String, Object> ofZeros(long count) {
    return of(count, 0, 0, 0, 0, _ -> 0);
  }

  private static Map<String, Object> of(
      long count,
      double min,
      double max,
      double mean,
      double deviation,
      DoubleUnaryOperator quantile) {
    Map<String, Object> attributes =
        new HashMap<>(
            Map.of("Count", count, "Min", min, "Max", max, "Mean", mean, "StdDev", deviation));
    PERCENTILES.forEach((name, share) -> attributes.put(name, quantile.applyAsDouble(share)));
    return Map.copyOf(attributes);
  }
}

package io.millrace.export.jmx;

import io.millrace.export.jmx.Bean.Kind;
import io.millrace.export.jmx.Bean.Values;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.internals.Sanitizer;
import org.jspecify.annotations.Nullable;

/// The MBeans of one collection, by object name. Their meters continue those of the previous set.
/// One thread.
final class BeanSet {
  private final Map<String, Values> beans = new HashMap<>();
  private final Map<String, Meter> meters = new HashMap<>();
  private final long nanos;
  private final long previousNanos;
  private final Map<String, Meter> previousMeters;

  /// An empty set, which precedes the first collection.
  BeanSet(long nanos) {
    this(nanos, nanos, Map.of());
  }

  private BeanSet(long nanos, long previousNanos, Map<String, Meter> previousMeters) {
    this.nanos = nanos;
    this.previousNanos = previousNanos;
    this.previousMeters = previousMeters;
  }

  BeanSet next(long nowNanos) {
    return new BeanSet(nowNanos, nanos, meters);
  }

  /// A key property to append to an object name. Kafka omits those without a value.
  static String key(String name, String value) {
    return value.isEmpty() ? "" : "," + name + "=" + Sanitizer.jmxSanitize(value);
  }

  Map<String, Values> beans() {
    return beans;
  }

  void put(String name, Kind kind, Map<String, Object> attributes) {
    beans.put(name, new Values(kind, attributes));
  }

  void gauge(String name, @Nullable Object value) {
    if (value != null) {
      put(name, Kind.GAUGE, Map.of("Value", value));
    }
  }

  /// Adds an attribute to the MBean of a metric group.
  void attribute(String name, String attribute, @Nullable Object value) {
    if (value != null) {
      beans
          .computeIfAbsent(name, _ -> new Values(Kind.GROUP, new HashMap<>()))
          .attributes()
          .put(attribute, value);
    }
  }

  void meter(String name, String eventType, long reading) {
    meter(name, eventType, reading, 0);
  }

  /// @param baseline the reading from which a new meter counts
  /// @return the increase since the previous set
  long meter(String name, String eventType, long reading, long baseline) {
    Meter meter = continued(name, baseline);
    long increase = meter.onReading(reading, nanos);
    put(name, Kind.METER, meter.attributes(eventType, TimeUnit.SECONDS));
    return increase;
  }

  /// Kafka meters a fraction of time in nanoseconds per nanosecond.
  void fraction(String name, String eventType, double fraction) {
    Meter meter = continued(name, 0);
    meter.onFraction(fraction, nanos);
    put(name, Kind.METER, meter.attributes(eventType, TimeUnit.NANOSECONDS));
  }

  private Meter continued(String name, long baseline) {
    Meter previous = previousMeters.get(name);
    Meter meter = previous == null ? new Meter(baseline, previousNanos) : previous;
    meters.put(name, meter);
    return meter;
  }
}

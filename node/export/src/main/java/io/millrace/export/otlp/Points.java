package io.millrace.export.otlp;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.InstrumentationScope;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;

/// Groups data points by metric, and emits them in messages of bounded size. Not thread-safe.
final class Points {

  private static final int MESSAGE_BYTES = 64 << 10;

  private final Resource resource;
  private final long startNanos;
  private final long nowNanos;
  private final Consumer<ResourceMetrics> out;
  private final Map<String, Metric.Builder> metrics = new LinkedHashMap<>();
  private int bytes;

  /// @param startMs the start of cumulative sums
  Points(Resource resource, long startMs, long nowMs, Consumer<ResourceMetrics> out) {
    this.resource = resource;
    this.startNanos = startMs * 1_000_000;
    this.nowNanos = nowMs * 1_000_000;
    this.out = out;
  }

  void counter(String name, String unit, double value, KeyValue... attributes) {
    sum(name, unit, true, point(attributes).setAsInt((long) value));
  }

  void upDownCounter(String name, String unit, double value, KeyValue... attributes) {
    sum(name, unit, false, point(attributes).setAsInt((long) value));
  }

  /// An integer gauge. NaN means unknown, and is omitted.
  void gauge(String name, String unit, double value, KeyValue... attributes) {
    if (!Double.isNaN(value)) {
      addGauge(name, unit, point(attributes).setAsInt((long) value).build());
    }
  }

  /// A floating-point gauge in milliseconds. NaN means unknown, and is omitted.
  void latency(String name, double valueMs, KeyValue... attributes) {
    if (!Double.isNaN(valueMs)) {
      addGauge(name, "ms", point(attributes).setAsDouble(valueMs).build());
    }
  }

  private NumberDataPoint.Builder point(KeyValue... attributes) {
    return NumberDataPoint.newBuilder()
        .setTimeUnixNano(nowNanos)
        .addAllAttributes(List.of(attributes));
  }

  private void addGauge(String name, String unit, NumberDataPoint point) {
    metricFor(name, unit, point).getGaugeBuilder().addDataPoints(point);
  }

  private void sum(String name, String unit, boolean monotonic, NumberDataPoint.Builder builder) {
    NumberDataPoint point = builder.setStartTimeUnixNano(startNanos).build();
    metricFor(name, unit, point)
        .getSumBuilder()
        .setIsMonotonic(monotonic)
        .setAggregationTemporality(AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE)
        .addDataPoints(point);
  }

  /// Starts a new message first if the current one is full.
  private Metric.Builder metricFor(String name, String unit, NumberDataPoint point) {
    if (bytes >= MESSAGE_BYTES) {
      flush();
    }
    bytes += point.getSerializedSize();
    return metrics.computeIfAbsent(name, _ -> Metric.newBuilder().setName(name).setUnit(unit));
  }

  void flush() {
    ScopeMetrics.Builder scope =
        ScopeMetrics.newBuilder().setScope(InstrumentationScope.newBuilder().setName("millrace"));
    metrics.values().forEach(scope::addMetrics);
    metrics.clear();
    bytes = 0;
    out.accept(ResourceMetrics.newBuilder().setResource(resource).addScopeMetrics(scope).build());
  }
}

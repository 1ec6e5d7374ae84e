package io.millrace.export.telemetry;

import io.millrace.runtime.budget.Charge;
import io.millrace.runtime.metrics.MetricSink.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;

/// The values of one client by name and labels. Clients send what their counters grew by since the
/// last time, Prometheus wants sums. One thread at a time.
final class ClientValues {

  static final int MOST_VALUES = 1_000;

  private static final int MOST_LABELS = 8;
  private static final int MOST_CHARS = 200;
  private static final int CLIENT_BYTES = 800;
  private static final int VALUE_BYTES = 200;
  private static final int STRING_BYTES = 44;
  private static final String STANDARD = "org.apache.kafka.";

  /// @param labels names and values in turn
  record Value(String name, Kind kind, String[] labels, double now) {}

  final Charge charge;
  private final Map<String, String> client;
  private final Map<String, Value> values = new HashMap<>();
  private long untilMs;
  private long bytes = CLIENT_BYTES;

  ClientValues(Map<String, String> client, Charge charge) {
    this.charge = charge;
    this.client =
        Map.of(
            "client_id",
            cut(client.getOrDefault("client_id", "")),
            "client_instance_id",
            client.getOrDefault("client_instance_id", ""));
  }

  /// An estimate of the retained heap.
  long bytes() {
    return bytes;
  }

  /// When these are too old to be told.
  long untilMs() {
    return untilMs;
  }

  void forEach(Consumer<Value> each) {
    values.values().forEach(each);
  }

  void take(List<ResourceMetrics> metrics, long freshUntilMs) {
    untilMs = freshUntilMs;
    for (ResourceMetrics some : metrics) {
      for (ScopeMetrics scope : some.getScopeMetricsList()) {
        scope.getMetricsList().forEach(this::take);
      }
    }
  }

  private void take(Metric metric) {
    String name = name(metric.getName());
    if (metric.hasSum()) {
      boolean grown =
          metric.getSum().getAggregationTemporality()
              == AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA;
      Kind kind = metric.getSum().getIsMonotonic() ? Kind.COUNTER : Kind.GAUGE;
      metric.getSum().getDataPointsList().forEach(point -> put(name, kind, point, grown));
    } else if (metric.hasGauge()) {
      metric.getGauge().getDataPointsList().forEach(point -> put(name, Kind.GAUGE, point, false));
    }
  }

  private void put(String name, Kind kind, NumberDataPoint point, boolean grown) {
    String[] labels = labels(point.getAttributesList());
    String key = name + String.join("\u0000", labels);
    Value before = values.get(key);
    if (before == null) {
      if (values.size() == MOST_VALUES) {
        return;
      }
      // The text is held twice, in the key and in the value.
      bytes += VALUE_BYTES + (long) STRING_BYTES * labels.length + 2L * Utils.utf8Length(key);
    }
    double value = point.hasAsInt() ? point.getAsInt() : point.getAsDouble();
    values.put(
        key, new Value(name, kind, labels, grown && before != null ? before.now() + value : value));
  }

  private String[] labels(List<KeyValue> attributes) {
    Map<String, String> labels = new TreeMap<>();
    for (KeyValue attribute : attributes) {
      if (labels.size() < MOST_LABELS) {
        var value = attribute.getValue();
        String text =
            value.hasStringValue()
                ? value.getStringValue()
                : value.hasIntValue() ? Long.toString(value.getIntValue()) : "";
        labels.put(plain(attribute.getKey()), cut(text));
      }
    }
    labels.putAll(client);
    List<String> pairs = new ArrayList<>();
    labels.forEach((label, value) -> {
      pairs.add(label);
      pairs.add(value);
    });
    return pairs.toArray(String[]::new);
  }

  /// `org.apache.kafka.producer.record.send.total` is `kafka_client_producer_record_send_total`.
  static String name(String raw) {
    String own = raw.startsWith(STANDARD) ? raw.substring(STANDARD.length()) : raw;
    return "kafka_client_" + plain(own);
  }

  private static String plain(String raw) {
    String plain = cut(raw).toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_]", "_");
    return plain.isEmpty() || Character.isDigit(plain.charAt(0)) ? "_" + plain : plain;
  }

  private static String cut(String text) {
    return text.length() <= MOST_CHARS ? text : text.substring(0, MOST_CHARS);
  }
}

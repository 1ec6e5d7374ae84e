package io.millrace.benchmark.report;

import static io.millrace.benchmark.report.Metric.CPU_MICROS_PER_RECORD;
import static io.millrace.benchmark.report.Metric.CPU_MICROS_PER_REQUEST;
import static io.millrace.benchmark.report.Metric.CPU_SECONDS_PER_GB;
import static io.millrace.benchmark.report.Metric.P99_MS;
import static io.millrace.benchmark.report.Metric.RECORDS_PER_SECOND;

import java.util.List;
import java.util.Locale;

/// The rows of the published table, in its order, and the metrics that it shows of each.
public enum PublishedRow {
  CHECKOUT(CPU_MICROS_PER_RECORD, RECORDS_PER_SECOND, P99_MS),
  CHECKOUT_EACH(CPU_MICROS_PER_REQUEST, RECORDS_PER_SECOND, P99_MS),
  CHECKOUT_KILL(Metric.GAP_MAX_MS, RECORDS_PER_SECOND),
  FLEET(CPU_MICROS_PER_RECORD, RECORDS_PER_SECOND, P99_MS, Metric.RATE_WITHIN_10_MS),
  PRODUCTION(CPU_SECONDS_PER_GB, RECORDS_PER_SECOND, P99_MS),
  MILLION(CPU_SECONDS_PER_GB, RECORDS_PER_SECOND, P99_MS),
  FAN_OUT(CPU_SECONDS_PER_GB, RECORDS_PER_SECOND, P99_MS),
  REPLICATED_BULK(CPU_SECONDS_PER_GB, Metric.MEGABYTES_PER_SECOND),
  FAILOVER_BROKER(Metric.GAP_P50_MS),
  ROLLING_RESTART_PRODUCTION(Metric.WORST_P99_MS, RECORDS_PER_SECOND, P99_MS);

  /// The plot shows the first.
  final List<Metric> metrics;

  PublishedRow(Metric... metrics) {
    this.metrics = List.of(metrics);
  }

  public String rowName() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// The metric that Kafka's column shows in its place: the rate that Kafka can carry, and the
  /// latency at that rate. The rows with a fault have chosen such a rate before it.
  Metric forKafka(Metric metric) {
    if (this == CHECKOUT_KILL || this == ROLLING_RESTART_PRODUCTION) {
      return metric;
    }
    return switch (metric) {
      case RECORDS_PER_SECOND -> Metric.UNSATURATED_RECORDS_PER_SECOND;
      case P99_MS -> Metric.UNSATURATED_P99_MS;
      default -> metric;
    };
  }
}

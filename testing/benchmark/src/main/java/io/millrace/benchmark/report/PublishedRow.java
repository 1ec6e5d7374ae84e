package io.millrace.benchmark.report;

import java.util.List;
import java.util.Locale;

/// The rows of the published table, in its order, and the metrics that it shows of each.
public enum PublishedRow {
  FLEET(
      Metric.RATE_WITHIN_10_MS,
      Metric.CPU_MICROS_PER_RECORD,
      Metric.P99_MS,
      Metric.LOW_RATE_P99_MS),
  MILLION(
      Metric.LARGEST_RECORD_BYTES,
      Metric.LARGEST_RECORD_P99_MS,
      Metric.RECORDS_PER_SECOND,
      Metric.P99_MS),
  SECURE_FLEET(
      Metric.RATE_WITHIN_10_MS,
      Metric.CPU_MICROS_PER_RECORD,
      Metric.P99_MS,
      Metric.LOW_RATE_P99_MS),
  PRODUCTION(
      Metric.CPU_SECONDS_PER_GB,
      Metric.RECORDS_PER_REQUEST,
      Metric.P99_MS,
      Metric.UNSATURATED_RECORDS_PER_SECOND,
      Metric.UNSATURATED_P99_MS),
  COLD_START(Metric.CPU_SECONDS_PER_GB, Metric.P99_MS),
  ROLLING_RESTART_FLEET(Metric.WORST_P99_MS, Metric.SETTLE_SECONDS, Metric.RECORDS_PER_SECOND),
  ROLLING_RESTART_PRODUCTION(Metric.WORST_P99_MS, Metric.SETTLE_SECONDS, Metric.RECORDS_PER_SECOND),
  KEYED_20K(Metric.CPU_SECONDS_PER_GB, Metric.RECORDS_PER_SECOND),
  REPLICATED_BULK(Metric.CPU_SECONDS_PER_GB, Metric.MEGABYTES_PER_SECOND),
  FAILOVER_BROKER(Metric.GAP_P50_MS),
  PRODUCE_1K(Metric.CPU_SECONDS_PER_GB, Metric.MEGABYTES_PER_SECOND),
  PACED_1K(Metric.P99_MS),
  SMALL_1(Metric.CPU_MICROS_PER_REQUEST, Metric.REQUESTS_PER_SECOND),
  FETCH(Metric.CPU_SECONDS_PER_GB, Metric.MEGABYTES_PER_SECOND),
  BAD_NEIGHBOUR_METADATA(Metric.P99_MS, Metric.CALM_P99_MS, Metric.REQUESTS_PER_SECOND),
  BAD_NEIGHBOUR_CONNECTIONS(Metric.P99_MS, Metric.CALM_P99_MS, Metric.REQUESTS_PER_SECOND),
  BAD_NEIGHBOUR_GROUPS(Metric.P99_MS, Metric.CALM_P99_MS, Metric.REQUESTS_PER_SECOND),
  QUEUE_WORK(Metric.CPU_MICROS_PER_RECORD),
  QUEUE_SINGLE(Metric.RECORDS_PER_SECOND),
  FIRST_START(Metric.SECONDS, Metric.RSS_MB);

  /// The plot shows the first.
  final List<Metric> metrics;

  PublishedRow(Metric... metrics) {
    this.metrics = List.of(metrics);
  }

  public String rowName() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}

/// Collects a node's metrics for `/metrics` and the exporters.
///
/// [io.millrace.management.metrics.NodeMetrics] asks every loop for a copy of its counters, then
/// the sources write to the caller's sink. The request path only counts and calls nothing here. The
/// sources are in `source` and `group`.
///
/// Kafka's metrics are named as the usual configurations of the Prometheus JMX exporter name them
/// ([io.millrace.runtime.metrics.Names]). All others begin with `millrace_`.
///
/// Sources write to a `MetricSink` on the caller's thread. The text of a scrape takes about 1 KB
/// per partition, so it is streamed with back-pressure instead of being buffered. The cost is a
/// rule: a source must hold no lock while it writes. `NodeMonitoringTest` checks it.
///
/// Exporters join several families into one document. They keep the numbers of these families for
/// one export, and encode documents only as fast as their queue drains. OpenTelemetry's SDK is not
/// used: `kafka-clients` already contains the OTLP messages.
///
/// - **One type per name.** `kafka_network_requestmetrics_totaltimems` is a histogram in the
///   default scheme, and a summary in Confluent's, whose dashboards need quantiles.
///   `millrace_request_seconds` is a histogram in both.
/// - **Quantiles cover the last one to two minutes.** They come from the difference of histograms
///   with eight buckets per doubling. Kafka samples requests under a lock.
/// - **Lag needs no record reads.** The coordinator has the commits, and fetches missing end
///   offsets from the leaders. Time lag comes from earlier scrapes and the time index. Nothing runs
///   between scrapes.
@NullMarked
package io.millrace.management.metrics;

import org.jspecify.annotations.NullMarked;

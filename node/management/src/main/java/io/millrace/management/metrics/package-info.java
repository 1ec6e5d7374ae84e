/// Collects a node's metrics for `/metrics` and the exporters.
///
/// [io.millrace.management.metrics.NodeMetrics] asks every loop for a copy of its counters, then
/// the sources write to the caller's sink. The request path only counts and calls nothing here. The
/// sources are in `source` and `group`.
///
/// Kafka's metrics are named as the usual configurations of the Prometheus JMX exporter name them
/// ([io.millrace.runtime.metrics.Names]). All others begin with `millrace_`.
@NullMarked
package io.millrace.management.metrics;

import org.jspecify.annotations.NullMarked;

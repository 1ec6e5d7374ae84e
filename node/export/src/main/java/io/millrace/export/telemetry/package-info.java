/// What Kafka's clients tell of themselves (KIP-714): brokers say which metrics they want, clients
/// push them, and they go on to Prometheus and OpenTelemetry.
///
/// Subscriptions, rates and sizes are judged by Kafka's own
/// [org.apache.kafka.server.ClientMetricsManager].
@NullMarked
package io.millrace.export.telemetry;

import org.jspecify.annotations.NullMarked;

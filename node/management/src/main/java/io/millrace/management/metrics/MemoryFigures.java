package io.millrace.management.metrics;

import io.millrace.network.request.memory.MemoryUse;
import io.millrace.network.request.traffic.RequestCounters;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;

/// The memory that clients cause: Kafka's `kafka.network:type=SocketServer,name=MemoryPool…` for
/// requests, and what Kafka does not bound.
final class MemoryFigures {

  private MemoryFigures() {}

  static void write(MetricSink out, MemoryUse use, RequestCounters counters) {
    out.single(
        "kafka_network_socketserver_memorypoolused",
        Kind.GAUGE,
        "Bytes taken by large requests that are being received.",
        use.requestBytes());
    out.single(
        "kafka_network_socketserver_memorypoolavailable",
        Kind.GAUGE,
        "Bytes available for receiving large requests.",
        use.requestLimit() - use.requestBytes());
    out.family(
            "millrace_client_memory_bytes",
            Kind.GAUGE,
            "Memory used for clients, excluding the pool for large requests.")
        .sample(use.heapBytes(), "of", "heap")
        .sample(use.connectionBytes(), "of", "connections");
    out.family(
            "millrace_client_memory_limit_bytes",
            Kind.GAUGE,
            "The limits on millrace_client_memory_bytes.")
        .sample(use.heapLimit(), "of", "heap")
        .sample(use.connectionLimit(), "of", "connections");
    out.single(
        "millrace_connections_waiting_for_memory",
        Kind.GAUGE,
        "Connections whose request or response waits for memory.",
        use.waiting());
    out.single(
        "millrace_connections_closed_for_memory_total",
        Kind.COUNTER,
        "Connections closed to free memory.",
        counters.closedForMemory());
  }
}

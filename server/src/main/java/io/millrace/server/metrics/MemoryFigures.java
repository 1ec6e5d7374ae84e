package io.millrace.server.metrics;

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
        "Bytes left for them.",
        use.requestLimit() - use.requestBytes());
    out.family("millrace_client_memory_bytes", Kind.GAUGE, "Other memory that clients hold.")
        .sample(use.heapBytes(), "of", "heap")
        .sample(use.connectionBytes(), "of", "connections");
    out.family("millrace_client_memory_limit_bytes", Kind.GAUGE, "Its limits.")
        .sample(use.heapLimit(), "of", "heap")
        .sample(use.connectionLimit(), "of", "connections");
    out.single(
        "millrace_connections_waiting_for_memory",
        Kind.GAUGE,
        "Connections whose request or answer waits for memory.",
        use.waiting());
    out.single(
        "millrace_connections_closed_for_memory_total",
        Kind.COUNTER,
        "Connections closed because others needed the memory that they held.",
        counters.closedForMemory());
  }
}

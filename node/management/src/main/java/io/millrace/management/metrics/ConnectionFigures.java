package io.millrace.management.metrics;

import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.connection.Pause;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.network.request.traffic.ConnectionCounts;
import io.millrace.network.request.traffic.ConnectionCounts.OfListener;
import io.millrace.runtime.Clock;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.Names;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// Connections by listener and by the clients' software: Kafka's `socket-server-metrics`.
final class ConnectionFigures {

  private record Event(String name, String what, ToLongFunction<OfListener> count) {}

  private static final List<Event> EVENTS =
      List.of(
          new Event("connection_creation", "Connections accepted", OfListener::opened),
          new Event("connection_close", "Connections closed", OfListener::closed),
          new Event(
              "failed_authentication",
              "Failed SASL authentications and TLS handshakes",
              OfListener::failedAuthentications));

  private final RequestPath path;
  private final Clock clock;
  private final Lookback<Map<String, OfListener>> before;

  ConnectionFigures(RequestPath path, Clock clock) {
    this.path = path;
    this.clock = clock;
    this.before = new Lookback<>(Map.of(), clock.nanos());
  }

  void write(MetricSink out, LoopFigures loops) {
    ConnectionCounts connections = loops.connections();
    String prefix =
        out.names() == Names.STRIMZI
            ? "kafka_server_socket_server_metrics_"
            : "kafka_server_socketservermetrics_";
    Map<String, OfListener> last = new TreeMap<>(connections.listeners());
    // An alert on an increase needs a sample from before the first connection.
    for (ListenerRole role : ListenerRole.values()) {
      for (var listener : path.gate(role).lines().keySet()) {
        last.putIfAbsent(listener.value(), new OfListener(0, 0, 0));
      }
    }
    out.family(prefix + "connection_count", Kind.GAUGE, "Open connections.");
    last.forEach((name, counts) -> out.sample(counts.open(), "listener", name));
    long now = clock.nanos();
    Lookback.Mark<Map<String, OfListener>> base = before.ask(last, now);
    for (Event event : EVENTS) {
      out.family(prefix + event.name + "_total", Kind.COUNTER, event.what + ".");
      last.forEach((name, counts) -> out.sample(event.count.applyAsLong(counts), "listener", name));
      rate(out, prefix + event.name + "_rate", event.what, last, base, now, event.count);
    }
    out.family(
        out.names() == Names.STRIMZI ? prefix + "connections_software" : prefix + "connections",
        Kind.GAUGE,
        "Open connections by client software.");
    connections
        .software()
        .forEach((software, count) ->
            out.sample(
                count,
                "client_software_name",
                software.name(),
                "client_software_version",
                software.version()));
    out.family(
            "kafka_server_delayedoperationpurgatory_purgatorysize",
            Kind.GAUGE,
            "Requests that wait for records, replicas or a disk.")
        .sample(loops.waitingProduces(), "delayedOperation", "Produce")
        .sample(loops.waitingFetches(), "delayedOperation", "Fetch");
    out.single(
        "kafka_network_requestchannel_requestqueuesize",
        Kind.GAUGE,
        "Requests that wait for their turn.",
        loops.queuedRequests());
    out.single(
        "kafka_network_requestchannel_responsequeuesize",
        Kind.GAUGE,
        "Responses that wait for earlier ones or for memory.",
        loops.queuedResponses());
    pauses(out, loops.pauses());
    acceptors(out);
  }

  private void acceptors(MetricSink out) {
    out.family(
        out.names() == Names.STRIMZI
            ? "kafka_network_acceptor_acceptorblocked_percent"
            : "kafka_network_acceptor_acceptorblockedpercent",
        Kind.GAUGE,
        "1 while new connections wait at a connection limit.");
    for (ListenerRole role : ListenerRole.values()) {
      path.gate(role)
          .lines()
          .forEach(
              (listener, waiting) -> out.sample(waiting > 0 ? 1 : 0, "listener", listener.value()));
    }
  }

  private static void rate(
      MetricSink out,
      String name,
      String what,
      Map<String, OfListener> last,
      Lookback.Mark<Map<String, OfListener>> base,
      long now,
      ToLongFunction<OfListener> of) {
    out.family(name, Kind.GAUGE, what + " per second, over the last one to two minutes.");
    last.forEach((listener, counts) -> {
      OfListener then = base.value().get(listener);
      long more = of.applyAsLong(counts) - (then == null ? 0 : of.applyAsLong(then));
      out.sample(more / base.secondsUntil(now), "listener", listener);
    });
  }

  /// @param pauses connections by [Pause#ordinal]
  private static void pauses(MetricSink out, int[] pauses) {
    out.family(
        "millrace_connections_paused",
        Kind.GAUGE,
        "Connections whose reads are paused. A connection can have several reasons.");
    for (Pause reason : Pause.values()) {
      out.sample(pauses[reason.ordinal()], "reason", reason.name().toLowerCase(Locale.ROOT));
    }
  }
}

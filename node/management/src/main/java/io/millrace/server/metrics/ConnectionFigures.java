package io.millrace.server.metrics;

import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.connection.Pause;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.network.request.traffic.ConnectionCounts;
import io.millrace.network.request.traffic.ConnectionCounts.OfListener;
import io.millrace.runtime.Clock;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.Names;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// Connections by listener and by the clients' software: Kafka's `socket-server-metrics`.
final class ConnectionFigures {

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
    out.family(prefix + "connection_count", Kind.GAUGE, "Open connections.");
    connections.listeners().forEach((name, counts) -> out.sample(counts.open(), "listener", name));
    long now = clock.nanos();
    Map<String, OfListener> last = new TreeMap<>(connections.listeners());
    Lookback.Mark<Map<String, OfListener>> base = before.ask(last, now);
    rate(out, prefix + "connection_creation_rate", "accepted", last, base, now, OfListener::opened);
    rate(out, prefix + "connection_close_rate", "closed", last, base, now, OfListener::closed);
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
    out.family(
        name, Kind.GAUGE, "Connections " + what + " per second, over the last one to two minutes.");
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

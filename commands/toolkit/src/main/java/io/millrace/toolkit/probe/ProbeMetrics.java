package io.millrace.toolkit.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.millrace.toolkit.probe.Measurements.Count;
import io.millrace.toolkit.probe.Measurements.Snapshot;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;

/// Serves a probe's measurements in Prometheus' text format.
public final class ProbeMetrics implements AutoCloseable {
  /// The upper bounds of the exported latency buckets.
  private static final List<Integer> BUCKETS_MS =
      List.of(1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 5_000, 30_000);

  private final HttpServer server;

  public ProbeMetrics(InetSocketAddress address, Measurements results) throws IOException {
    server = HttpServer.create(address, 0);
    server.setExecutor(Thread::startVirtualThread);
    server.createContext(
        "/metrics",
        exchange -> {
          try (exchange) {
            byte[] body =
                text(results.snapshot(), results.uncoveredBrokers().size()).getBytes(UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "text/plain; version=0.0.4");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
  }

  public int port() {
    return server.getAddress().getPort();
  }

  private static String text(Snapshot snapshot, int uncovered) {
    var text = new StringBuilder();
    family(
        text,
        "checks_total",
        "counter",
        "Writes, reads and commits.",
        byTarget(snapshot, Count::checks));
    family(
        text,
        "failures_total",
        "counter",
        "Checks that failed or were late.",
        byTarget(snapshot, Count::failed));
    family(
        text,
        "unavailable_seconds_total",
        "counter",
        "Time with a failing check.",
        Map.of("", snapshot.unavailableSeconds()));
    family(
        text,
        "missing_records_total",
        "counter",
        "Acknowledged records that the consumer did not get.",
        Map.of("", snapshot.missing()));
    family(
        text,
        "uncovered_brokers",
        "gauge",
        "Brokers that lead no probed partition.",
        Map.of("", uncovered));
    family(
        text,
        "latency_seconds",
        "histogram",
        "From a record's due time to its consumer.",
        buckets(snapshot.latencyMicros()));
    return text.toString();
  }

  private static Map<String, Number> byTarget(Snapshot snapshot, ToLongFunction<Count> value) {
    Map<String, Number> samples = new LinkedHashMap<>();
    snapshot
        .counts()
        .forEach((target, count) ->
            samples.put(
                "{broker=\"%s\",operation=\"%s\"}".formatted(target.broker(), target.operation()),
                value.applyAsLong(count)));
    return samples;
  }

  private static Map<String, Number> buckets(Histogram micros) {
    Map<String, Number> samples = new LinkedHashMap<>();
    for (int ms : BUCKETS_MS) {
      long count =
          ms * 1_000L >= micros.getMaxValue()
              ? micros.getTotalCount()
              : micros.getCountBetweenValues(0, ms * 1_000L);
      samples.put("_bucket{le=\"" + ms / 1e3 + "\"}", count);
    }
    samples.put("_bucket{le=\"+Inf\"}", micros.getTotalCount());
    samples.put("_sum", micros.getMean() * micros.getTotalCount() / 1e6);
    samples.put("_count", micros.getTotalCount());
    return samples;
  }

  /// @param samples by the suffix and labels that follow the family's name
  private static void family(
      StringBuilder text, String name, String type, String help, Map<String, Number> samples) {
    String metric = "millrace_probe_" + name;
    text.append("# HELP " + metric + " " + help + "\n# TYPE " + metric + " " + type + "\n");
    samples.forEach((suffix, value) -> text.append(metric + suffix + " " + value + "\n"));
  }

  @Override
  public void close() {
    server.stop(0);
  }
}

package io.millrace.toolkit.cluster;

import io.millrace.toolkit.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a node has counted since it started, read from its `/metrics`.
///
/// @param sums of all samples of a family, by its name
public record NodeFigures(Map<String, Double> sums) {
  private static final int TIMEOUT_MS = 1_000;
  private static final String TRAFFIC = "kafka_server_brokertopicmetrics_";

  /// Null where nobody answers.
  public static @Nullable NodeFigures of(ClusterNode node) {
    return of(node, TIMEOUT_MS);
  }

  public static @Nullable NodeFigures of(ClusterNode node, int timeoutMs) {
    try {
      var connection =
          (HttpURLConnection)
              URI.create("http://" + ClusterNode.HOST + ":" + node.ports().metrics() + "/metrics")
                  .toURL()
                  .openConnection();
      connection.setConnectTimeout(timeoutMs);
      connection.setReadTimeout(timeoutMs);
      try (InputStream in = connection.getInputStream()) {
        return parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
      }
    } catch (IOException _) {
      return null;
    }
  }

  static NodeFigures parse(String exposition) {
    Map<String, Double> sums = new LinkedHashMap<>();
    exposition
        .lines()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .forEach(line -> {
          int labels = line.indexOf('{');
          int space = line.lastIndexOf(' ');
          String family = line.substring(0, labels < 0 ? space : labels);
          sums.merge(family, value(line.substring(space + 1)), Double::sum);
        });
    return new NodeFigures(sums);
  }

  private static double value(String word) {
    return word.endsWith("Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(word);
  }

  /// 0 for a family that the node does not have.
  long count(String family) {
    return Math.round(sums.getOrDefault(family, 0.0));
  }

  /// Requests that met a bug in the node's own code. Must be 0.
  public long faults() {
    return count("millrace_handler_faults_total");
  }

  /// Elections by which acknowledged records may have been lost, as this controller saw them.
  public long uncleanElections() {
    return count("kafka_controller_controllerstats_uncleanleaderelections_total");
  }

  private long upSeconds() {
    return System.currentTimeMillis() / 1_000 - count("process_start_time_seconds");
  }

  public Map<String, Object> toJson() {
    return Json.object(
        "up_s", upSeconds(),
        "cpu_s", count("process_cpu_seconds_total"),
        "messages_in", count(TRAFFIC + "messagesin_total"),
        "bytes_in", count(TRAFFIC + "bytesin_total"),
        "bytes_out", count(TRAFFIC + "bytesout_total"),
        "request_errors", count("kafka_network_requestmetrics_errors_total"),
        "faults", faults());
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "up %d s, %d s of CPU; %,d records and %,.1f MB came in, %,.1f MB went out%s",
        upSeconds(),
        count("process_cpu_seconds_total"),
        count(TRAFFIC + "messagesin_total"),
        count(TRAFFIC + "bytesin_total") / 1e6,
        count(TRAFFIC + "bytesout_total") / 1e6,
        faults() == 0
            ? ""
            : "; " + faults() + " requests failed with an internal error, see its output");
  }
}

package io.millrace.management.metrics;

import io.millrace.network.request.traffic.ApiTraffic;
import io.millrace.network.request.traffic.LoopTraffic;
import io.millrace.network.request.traffic.RequestCounters;
import io.millrace.network.request.traffic.TimeCounts;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// How many requests there were, of which API and version, and what went wrong with them: Kafka's
/// `kafka.network:type=RequestMetrics`. Like Kafka's, a Fetch counts three times: as `Fetch`, and
/// as `FetchConsumer` or `FetchFollower`.
///
/// @param traffic the sum over all loops
record RequestFigures(LoopTraffic traffic, RequestCounters counters) implements MetricSource {

  private static final String PREFIX = "kafka_network_requestmetrics_";

  private static final Map<String, ApiKeys> BY_NAME =
      Arrays.stream(ApiKeys.values()).collect(Collectors.toMap(api -> api.name, api -> api));

  @Override
  public void write(MetricSink out) {
    switch (out.names()) {
      case STRIMZI -> {
        column(out, "requests_total", "Requests.", ApiTraffic::requests);
        column(out, "requestbytes_total", "Bytes of requests.", ApiTraffic::requestBytes);
        column(out, "errors_total", "Requests that failed as a whole.", ApiTraffic::failures);
        versions(out, "millrace_requests_by_version_total");
        errors(out, "millrace_request_errors_total");
      }
      case CONFLUENT -> {
        versions(out, PREFIX + "requestspersec");
        errors(out, PREFIX + "errorspersec");
      }
    }
    single(
        out,
        "kafka_server_socketserver_connection_creation_total",
        "Connections accepted.",
        counters.connectionsOpened());
    single(
        out,
        "millrace_connections_refused_total",
        "Connections closed at once because of a limit.",
        counters.connectionsRefused());
    single(
        out,
        "millrace_malformed_requests_total",
        "Requests that violated the protocol.",
        counters.malformed());
    single(
        out,
        "millrace_handler_faults_total",
        "Requests that failed with an internal error. Must stay 0.",
        counters.handlerFaults());
  }

  private static void single(MetricSink out, String name, String help, long value) {
    out.single(name, Kind.COUNTER, help, value);
  }

  /// Calls `each` with every request that there was, by Kafka's name in metrics.
  static void byRequest(LoopTraffic traffic, BiConsumer<String, ApiTraffic> each) {
    for (ApiKeys api : ApiKeys.values()) {
      ApiTraffic figures = named(traffic, api.name);
      if (figures != null) {
        each.accept(api.name, figures);
      }
      if (api == ApiKeys.FETCH) {
        for (String kind : new String[] {"FetchConsumer", "FetchFollower"}) {
          ApiTraffic some = named(traffic, kind);
          if (some != null) {
            each.accept(kind, some);
          }
        }
      }
    }
  }

  /// The figures under Kafka's name; null where there were none yet.
  static @Nullable ApiTraffic named(LoopTraffic traffic, String request) {
    return switch (request) {
      case "Fetch" -> traffic.fetches();
      case "FetchConsumer" -> traffic.of(ApiKeys.FETCH);
      case "FetchFollower" -> traffic.followers();
      default -> traffic.of(Invariant.present(BY_NAME.get(request), request));
    };
  }

  private void column(MetricSink out, String name, String help, ToLongFunction<ApiTraffic> of) {
    out.family(PREFIX + name, Kind.COUNTER, help);
    byRequest(traffic, (request, api) -> out.sample(of.applyAsLong(api), "request", request));
  }

  private void versions(MetricSink out, String name) {
    out.family(name, Kind.COUNTER, "Requests by the version of their API.");
    byRequest(
        traffic,
        (request, api) -> {
          for (int version = 0; version < api.versions(); version++) {
            if (api.requests(version) > 0) {
              out.sample(
                  api.requests(version), "request", request, "version", Integer.toString(version));
            }
          }
        });
  }

  private void errors(MetricSink out, String name) {
    out.family(
        name, Kind.COUNTER, "Error codes in responses, including those of single partitions.");
    byRequest(
        traffic,
        (request, api) -> {
          for (Errors error : Errors.values()) {
            if (api.errors(error) > 0) {
              out.sample(api.errors(error), "request", request, "error", error.name());
            }
          }
        });
  }

  /// Whole times as a histogram, in milliseconds.
  static void totalTimes(MetricSink out, LoopTraffic traffic) {
    out.family(
        PREFIX + "totaltimems",
        Kind.HISTOGRAM,
        "Milliseconds from reading a request to sending its response.");
    byRequest(
        traffic,
        (request, api) -> {
          long below = 0;
          for (int i = 0; i < TimeCounts.DOUBLINGS - 1; i++) {
            below += api.times().of(i);
            String bound = String.format(Locale.ROOT, "%s", Math.scalb(1e-3, i));
            out.sampleOf("_bucket", below, "request", request, "le", bound);
          }
          out.sampleOf("_bucket", api.answers(), "request", request, "le", "+Inf");
          out.sampleOf("_sum", api.nanos() / 1e6, "request", request);
          out.sampleOf("_count", api.answers(), "request", request);
        });
  }
}

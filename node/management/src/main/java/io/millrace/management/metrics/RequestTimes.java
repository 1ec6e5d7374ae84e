package io.millrace.management.metrics;

import io.millrace.network.request.traffic.ApiTraffic;
import io.millrace.network.request.traffic.LoopTraffic;
import io.millrace.network.request.traffic.TimeCounts;
import io.millrace.runtime.Clock;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.Names;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// How long requests take, in Kafka's phases and with Kafka's quantiles, over the last minute or
/// two; and as histograms, which can be added up over nodes.
final class RequestTimes {

  private static final String PREFIX = "kafka_network_requestmetrics_";
  private static final double[] SHARES = {0.5, 0.75, 0.95, 0.98, 0.99, 0.999};

  /// Phases that are not measured separately.
  private static final Map<String, String> NO_PHASES =
      Map.of(
          "responsequeuetimems",
          "Always 0: counts as remote time.",
          "responsesendtimems",
          "Always 0: sending counts as local time.");

  private final Clock clock;
  private final Lookback<LoopTraffic> before;

  RequestTimes(Clock clock) {
    this.clock = clock;
    this.before = new Lookback<>(new LoopTraffic(), clock.nanos());
  }

  void write(MetricSink out, LoopTraffic traffic) {
    LoopTraffic base = before.ask(traffic, clock.nanos()).value();
    if (out.names() == Names.STRIMZI) {
      // A name that was a histogram from the beginning stays one.
      RequestFigures.totalTimes(out, traffic);
    } else {
      phase(
          out,
          "totaltimems",
          "Milliseconds from a request to its response.",
          traffic,
          base,
          t -> t.times());
    }
    phase(
        out,
        "localtimems",
        "Milliseconds spent processing a request.",
        traffic,
        base,
        ApiTraffic::localTimes);
    phase(
        out,
        "remotetimems",
        "Milliseconds of waiting for records, replicas or the controller.",
        traffic,
        base,
        ApiTraffic::remoteTimes);
    phase(
        out,
        "requestqueuetimems",
        "Milliseconds of waiting for a turn.",
        traffic,
        base,
        ApiTraffic::queueTimes);
    phase(
        out,
        "throttletimems",
        "Milliseconds for which a response throttled its client.",
        traffic,
        base,
        ApiTraffic::throttleTimes);
    new TreeMap<>(NO_PHASES)
        .forEach((name, help) ->
            phase(
                out, name, help, traffic, base, api -> new TimeCounts().withZeros(api.answers())));
    histograms(out, traffic);
    if (out instanceof MetricDetails details) {
      RequestFigures.byRequest(
          traffic,
          (request, api) -> details.onRequests(request, api, RequestFigures.named(base, request)));
    }
  }

  private static void phase(
      MetricSink out,
      String name,
      String help,
      LoopTraffic traffic,
      LoopTraffic base,
      Function<ApiTraffic, TimeCounts> of) {
    out.family(PREFIX + name, Kind.SUMMARY, help);
    RequestFigures.byRequest(
        traffic,
        (request, api) -> {
          @Nullable ApiTraffic then = RequestFigures.named(base, request);
          TimeCounts all = of.apply(api);
          TimeCounts lately = then == null ? all : all.since(of.apply(then));
          // Where nothing came of late, what came before says more than nothing.
          TimeCounts told = lately.count() == 0 ? all : lately;
          for (double share : SHARES) {
            out.sample(told.quantile(share) / 1e3, "request", request, "quantile", quantile(share));
          }
          out.sampleOf("_count", all.count(), "request", request);
        });
  }

  /// As boards write it: 0.50, 0.95, 0.999.
  private static String quantile(double share) {
    return share == 0.999 ? "0.999" : String.format(Locale.ROOT, "%.2f", share);
  }

  private static void histograms(MetricSink out, LoopTraffic traffic) {
    out.family(
        "millrace_request_seconds",
        Kind.HISTOGRAM,
        "Latency of clients' produce and fetch requests, including waits, per request.");
    RequestFigures.byRequest(
        traffic,
        (request, api) -> {
          if (request.equals("Produce") || request.equals("FetchConsumer")) {
            String name = request.equals("Produce") ? "produce" : "fetch";
            histogram(out, api.times(), 1e-6, api.nanos() / 1e9, "request", name);
          }
        });
    out.family(
        "millrace_delivery_seconds",
        Kind.HISTOGRAM,
        "End-to-end latency: the age of records when sent to a consumer, estimated per record.");
    histogram(out, traffic.deliveries().ages(), 1e-3, traffic.deliveries().sumMs() / 1e3);
  }

  /// @param unit seconds that the counted values are multiples of
  /// @param labels one, or none
  private static void histogram(
      MetricSink out, TimeCounts counts, double unit, double sum, String... labels) {
    long below = 0;
    for (int i = 0; i < TimeCounts.DOUBLINGS - 1; i++) {
      below += counts.of(i);
      bucket(out, below, Double.toString(Math.scalb(unit, i)), labels);
    }
    bucket(out, counts.count(), "+Inf", labels);
    out.sampleOf("_sum", sum, labels);
    out.sampleOf("_count", counts.count(), labels);
  }

  private static void bucket(MetricSink out, long below, String bound, String... labels) {
    if (labels.length == 0) {
      out.sampleOf("_bucket", below, "le", bound);
    } else {
      out.sampleOf("_bucket", below, labels[0], labels[1], "le", bound);
    }
  }
}

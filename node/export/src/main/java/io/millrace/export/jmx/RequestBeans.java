package io.millrace.export.jmx;

import io.millrace.export.jmx.Bean.Kind;
import io.millrace.network.request.traffic.ApiTraffic;
import io.millrace.network.request.traffic.TimeCounts;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The MBeans of `kafka.network:type=RequestMetrics`.
final class RequestBeans {
  private static final Map<String, Function<ApiTraffic, TimeCounts>> PHASES =
      Map.of(
          "TotalTimeMs",
          ApiTraffic::times,
          "RequestQueueTimeMs",
          ApiTraffic::queueTimes,
          "ThrottleTimeMs",
          ApiTraffic::throttleTimes,
          "LocalTimeMs",
          ApiTraffic::localTimes,
          "RemoteTimeMs",
          ApiTraffic::remoteTimes);

  /// These count as remote and as local time.
  private static final List<String> EMPTY_PHASES =
      List.of("ResponseQueueTimeMs", "ResponseSendTimeMs");

  private static final List<String> ALL_TIMES =
      Stream.concat(
              Stream.of("FetchConsumer", "FetchFollower"),
              Stream.of(ApiKeys.values()).filter(ApiKeys::hasValidVersion).map(api -> api.name))
          .flatMap(request ->
              Stream.concat(PHASES.keySet().stream(), EMPTY_PHASES.stream())
                  .map(phase -> name(phase, request)))
          .toList();

  private RequestBeans() {}

  /// Kafka registers the times of every API before its first request.
  static void addUnused(BeanSet beans) {
    Map<String, Object> empty = Histograms.ofZeros(0);
    ALL_TIMES.forEach(name -> beans.put(name, Kind.HISTOGRAM, empty));
  }

  static void add(BeanSet beans, String request, ApiTraffic api, @Nullable ApiTraffic earlier) {
    PHASES.forEach((phase, times) -> {
      TimeCounts before = earlier == null ? new TimeCounts() : times.apply(earlier);
      beans.put(
          name(phase, request), Kind.HISTOGRAM, Histograms.ofMicros(times.apply(api), before));
    });
    Map<String, Object> zeros = Histograms.ofZeros(api.answers());
    EMPTY_PHASES.forEach(phase -> beans.put(name(phase, request), Kind.HISTOGRAM, zeros));
    // Only the sum of the sizes is counted.
    double meanBytes = (double) api.requestBytes() / Math.max(1, api.requests());
    beans.put(
        name("RequestBytes", request),
        Kind.HISTOGRAM,
        Map.of("Count", api.requests(), "Mean", meanBytes));
    for (int version = 0; version < api.versions(); version++) {
      if (api.requests(version) > 0) {
        String name = name("RequestsPerSec", request) + ",version=" + version;
        beans.meter(name, "requests", api.requests(version));
      }
    }
    addErrors(beans, name("ErrorsPerSec", request) + ",error=", api);
  }

  /// Successes are not counted, so NONE grows by the responses in excess of the errors.
  private static void addErrors(BeanSet beans, String prefix, ApiTraffic api) {
    long errors = 0;
    for (Errors error : Errors.values()) {
      if (error != Errors.NONE && api.errors(error) > 0) {
        errors += api.errors(error);
        beans.meter(prefix + error.name(), "requests", api.errors(error));
      }
    }
    beans.meter(prefix + Errors.NONE.name(), "requests", api.answers() - errors);
  }

  private static String name(String metric, String request) {
    return "kafka.network:type=RequestMetrics,name=" + metric + ",request=" + request;
  }
}

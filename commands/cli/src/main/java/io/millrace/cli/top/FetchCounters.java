package io.millrace.cli.top;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation;
import io.millrace.admin.client.Futures;
import io.millrace.admin.report.BrokerReports;
import io.millrace.admin.report.TopicReport;
import io.millrace.admin.report.TrafficReport;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The bytes that each broker has sent to consumers: the counters behind the console and the
/// metrics.
///
/// @param brokers those that responded
record FetchCounters(Map<Integer, TrafficReport> brokers) {
  private static final int TIMEOUT_MS = 4_000;

  /// Null if the cluster does not offer the counters to this user, as Apache Kafka never does.
  static @Nullable FetchCounters read(Admin admin) {
    try {
      return new FetchCounters(
          Futures.get(
                  new ManagementClient(admin, TIMEOUT_MS)
                      .read(BrokerReports.TRAFFIC, new Operation.NoParameters()))
              .brokers());
    } catch (TimeoutException _) {
      return new FetchCounters(Map.of());
    } catch (ApiException _) {
      return null;
    }
  }

  /// Whether the broker responded both times, without a restart in between.
  boolean covers(FetchCounters before, int broker) {
    TrafficReport from = before.brokers.get(broker);
    TrafficReport to = brokers.get(broker);
    return from != null && to != null && from.startedMs() == to.startedMs();
  }

  /// Bytes per second by topic, timed by each broker's own clock.
  Map<String, Double> ratesSince(FetchCounters before) {
    Map<String, Double> rates = new HashMap<>();
    brokers.forEach((id, to) -> {
      if (!covers(before, id)) {
        return;
      }
      TrafficReport from = Objects.requireNonNull(before.brokers.get(id));
      long elapsedMs =
          Math.max(1, to.samples().getLast().uptimeMs() - from.samples().getLast().uptimeMs());
      Map<String, Long> earlier = new HashMap<>();
      from.topics().forEach(topic -> earlier.put(topic.name(), topic.counts().out()));
      for (TopicReport topic : to.topics()) {
        Long start = earlier.get(topic.name());
        rates.merge(
            topic.name(),
            start == null
                ? Double.NaN
                : Math.max(0, topic.counts().out() - start) * 1e3 / elapsedMs,
            Double::sum);
      }
    });
    return rates;
  }
}

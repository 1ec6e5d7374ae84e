package io.millrace.management.metrics.source;

import io.millrace.management.metrics.BorrowedMetrics;
import io.millrace.peer.PeerTraffic;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.metrics.Names;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.Metrics;

/// Kafka's `raft-metrics` and `raft-channel-metrics` by the names of Strimzi's exporter, which
/// leaves the dash out where [BorrowedMetrics] has an underscore. The state is a word, which
/// becomes a label.
///
/// @param traffic with controllers
public record RaftFigures(Metrics metrics, PeerTraffic traffic) implements MetricSource {

  private static final String GROUP = "raft-metrics";
  private static final String PREFIX = "kafka_server_raftmetrics_";

  private static final String CHANNEL = "kafka_server_raftchannelmetrics_";

  @Override
  public void write(MetricSink out) {
    if (out.names() != Names.STRIMZI) {
      return;
    }
    Map<String, KafkaMetric> sorted = new TreeMap<>();
    metrics
        .metrics()
        .forEach((id, metric) -> {
          if (id.group().equals(GROUP) && id.tags().isEmpty()) {
            sorted.put(BorrowedMetrics.name(id.name()), metric);
          }
        });
    sorted.forEach((name, metric) -> {
      String help = BorrowedMetrics.HELP;
      switch (metric.metricValue()) {
        case Number value -> out.single(PREFIX + name, Kind.GAUGE, help, value.doubleValue());
        case String word -> out.family(PREFIX + name, Kind.GAUGE, help).sample(1, name, word);
        case null, default -> {
          // Nothing that a number could tell.
        }
      }
    });
    channel(out, "request", "Requests to controllers.", traffic.requests());
    channel(out, "response", "Responses from controllers.", traffic.responses());
    channel(out, "outgoing_byte", "Bytes sent to controllers.", traffic.sentBytes());
    channel(out, "incoming_byte", "Bytes received from controllers.", traffic.receivedBytes());
  }

  private static void channel(MetricSink out, String name, String help, long value) {
    out.single(CHANNEL + name + "_total", Kind.COUNTER, help, value);
  }
}

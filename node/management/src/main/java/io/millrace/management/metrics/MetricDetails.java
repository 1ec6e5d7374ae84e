package io.millrace.management.metrics;

import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.MetricName;
import io.millrace.network.request.traffic.ApiTraffic;
import io.millrace.replication.state.PartitionStatus;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.jspecify.annotations.Nullable;

/// Implemented by a `MetricSink` that needs more than samples carry, such as original names and
/// whole distributions. Sources pass it the objects from which they derive their samples.
public interface MetricDetails {

  void onReplica(PartitionStatus status);

  /// @param request Kafka's name for the API in metrics
  /// @param earlier the same counters one to two minutes ago; null if there was no request by then
  void onRequests(String request, ApiTraffic current, @Nullable ApiTraffic earlier);

  /// Replaces the samples of a metric of Kafka's controller.
  void onYammerMetric(MetricName name, Metric metric);

  /// Replaces the samples of a metric of Kafka's Raft client or group coordinator.
  void onKafkaMetric(KafkaMetric metric);
}

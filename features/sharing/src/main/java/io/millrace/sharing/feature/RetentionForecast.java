package io.millrace.sharing.feature;

import io.millrace.log.config.LogConfig;
import io.millrace.peer.ListedOffset;
import io.millrace.peer.PartitionRequests;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.spi.BrokerContext;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// The part of a log that retention deletes next, as reported by its leader.
///
/// @param expiringBelow earlier offsets have used [#THRESHOLD] of a retention limit
public record RetentionForecast(TopicPartition id, long logStart, long end, long expiringBelow) {
  private static final double THRESHOLD = 0.75;

  /// For the partitions of `topics` that this broker leads.
  static CompletableFuture<List<RetentionForecast>> read(
      BrokerContext broker, List<String> topics) {
    Map<TopicPartition, RetentionForecast> forecasts = new LinkedHashMap<>();
    Map<TopicPartition, Long> byTime = new LinkedHashMap<>();
    for (String name : topics) {
      HostedTopic topic = broker.partitions().table().topic(name);
      LogConfig config = config(broker, name);
      long oldMs = broker.world().clock().wallMs() - (long) (config.retentionMs() * THRESHOLD);
      for (int i = 0; topic != null && i < topic.bound(); i++) {
        if (topic.partition(i) instanceof Partition partition && partition.isLeader()) {
          forecasts.put(partition.topicPartition(), bySize(partition, config));
          if (config.delete() && config.retentionMs() >= 0 && oldMs > 0) {
            byTime.put(partition.topicPartition(), oldMs);
          }
        }
      }
    }
    return broker
        .localApis()
        .apply(PartitionRequests.listOffsets(byTime, IsolationLevel.READ_UNCOMMITTED))
        .thenApply(response -> {
          ListedOffset.parse(response)
              .forEach((id, found) ->
                  forecasts.computeIfPresent(id, (_, it) -> it.withFirstRecent(found.orThrow())));
          return List.copyOf(forecasts.values());
        });
  }

  /// Assumes records of equal size.
  private static RetentionForecast bySize(Partition partition, LogConfig config) {
    long start = partition.logStartOffset();
    long bytes = partition.ledBytes();
    double excess = bytes - config.retentionBytes() * THRESHOLD;
    long end = partition.highWatermark();
    double expiring =
        config.delete() && config.retentionBytes() >= 0 && excess > 0 ? excess / bytes : 0;
    return new RetentionForecast(
        partition.topicPartition(), start, end, start + (long) ((end - start) * expiring));
  }

  /// @param offset -1 if all records are old
  private RetentionForecast withFirstRecent(long offset) {
    return new RetentionForecast(
        id, logStart, end, Math.max(expiringBelow, offset < 0 ? end : offset));
  }

  private static LogConfig config(BrokerContext broker, String topic) {
    Map<String, String> settings = new HashMap<>(broker.settings().get().topicDefaults());
    settings.putAll(
        broker
            .clientImage()
            .get()
            .configs()
            .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
    return LogConfig.of(settings);
  }
}

package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.log.config.LogConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Finds the mirrors that begin later than their source. A failover leaves them if the former
/// primary had deleted records that the new one kept. After a switch, the source would follow the
/// later log start, and delete those records too.
record EarlierRecords(LinkHost host, Link link, RemoteMetadata source) {

  /// One risk per topic.
  CompletableFuture<List<Risk>> check() {
    if (!link.controlsRemote()) {
      return completedFuture(List.of());
    }
    // Log starts only rise, so the source is asked last.
    return host.brokers().partitions(link).thenApply(this::starts).thenCompose(this::compare);
  }

  /// The same without a need for consent.
  CompletableFuture<List<Risk>> warnings() {
    return check()
        .thenApply(risks ->
            risks.stream().map(it -> Risk.of(it.kind(), it.resource(), it.detail())).toList());
  }

  /// An empty mirror is omitted, because it is copied again from the source's log start.
  private Map<TopicIdPartition, Long> starts(Map<TopicPartition, LinkedPartitionStatus> logs) {
    Map<TopicIdPartition, Long> starts = new LinkedHashMap<>();
    for (TopicIdPartition id : link.partitions(host.image())) {
      if (source.partition(id.topicId(), id.partition()) != null
          && logs.get(id.topicPartition()) instanceof LinkedPartitionStatus log
          && log.startOffset() instanceof Long start
          && start > 0
          && start < log.endOffset()) {
        starts.put(id, start);
      }
    }
    return starts;
  }

  private CompletableFuture<List<Risk>> compare(Map<TopicIdPartition, Long> starts) {
    return startingEarlier(starts, ListOffsetsRequest.EARLIEST_TIMESTAMP)
        .thenCompose(later -> {
          Map<String, Map<TopicIdPartition, Long>> byTopic = new TreeMap<>();
          later.forEach((id, start) ->
              byTopic.computeIfAbsent(id.topic(), _ -> new LinkedHashMap<>()).put(id, start));
          return Requests.forAll(byTopic.entrySet(), it -> review(it.getKey(), it.getValue()));
        })
        .thenApply(risks -> risks.stream().flatMap(List::stream).toList());
  }

  /// The clusters have other segments, so retention alone makes their starts differ. Expired
  /// records are no loss. A size limit may explain any difference, and so needs no consent.
  private CompletableFuture<List<Risk>> review(String topic, Map<TopicIdPartition, Long> starts) {
    LogConfig config = host.logConfig(topic);
    CompletableFuture<Map<TopicIdPartition, Long>> unexpired =
        config.delete() && config.retentionMs() >= 0 && config.retentionMs() < host.nowMs()
            ? startingEarlier(starts, host.nowMs() - config.retentionMs())
            : completedFuture(starts);
    boolean hasSizeLimit = config.delete() && config.retentionBytes() >= 0;
    return unexpired.thenApply(found ->
        found.entrySet().stream()
            .limit(1)
            .map(it -> risk(it.getKey(), it.getValue()))
            .map(it -> hasSizeLimit ? it : it.requiringConsent())
            .toList());
  }

  /// The partitions in which the source has a record of at least this timestamp before the start.
  private CompletableFuture<Map<TopicIdPartition, Long>> startingEarlier(
      Map<TopicIdPartition, Long> starts, long timestamp) {
    return host.remote(link)
        .lookUpOffsets(source, starts.keySet(), timestamp, IsolationLevel.READ_UNCOMMITTED)
        .thenApply(found -> {
          Map<TopicIdPartition, Long> earlier = new LinkedHashMap<>();
          starts.forEach((id, start) -> {
            long offset = Objects.requireNonNull(found.get(id)).orThrow();
            if (0 <= offset && offset < start) {
              earlier.put(id, start);
            }
          });
          return earlier;
        });
  }

  private static Risk risk(TopicIdPartition id, long start) {
    return Risk.of(
        Risk.Kind.LOSES_RECORDS,
        "topic " + id.topic(),
        "The source has records of %s before offset %d, which this cluster has deleted. If the source becomes the mirror, it deletes them too. To keep them, follow \"Replace a mirror\" in docs/internals/links.md first."
            .formatted(id.topicPartition(), start));
  }
}

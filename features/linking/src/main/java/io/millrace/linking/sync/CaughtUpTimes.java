package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.FormerlyCompacted;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.runtime.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Stores when each compacted mirror was last complete, or was created. After a restart or an
/// election, this tells a leader whether the source may have removed tombstones in the meantime.
public record CaughtUpTimes(LinkHost host, Link link, Map<String, String> defaults) {
  /// Milliseconds since the epoch, by topic id.
  private static final MetadataTable<Uuid, Long> TABLE =
      MetadataTable.of(TableRegistry.CAUGHT_UP, Codec.UUID, Codec.LONG);

  /// A time is stored at most so often within `delete.retention.ms`.
  private static final int UPDATES_PER_RETENTION = 10;

  public CaughtUpTimes(LinkHost host, Link link) {
    this(host, link, host.broker().topicDefaults().get());
  }

  /// 0 if no time is stored.
  public static long storedMs(MetadataImage image, Uuid topicId) {
    return TABLE.getOrDefault(image, topicId, 0L);
  }

  static Put put(MetadataImage image, Uuid topicId, long timeMs) {
    return TABLE.put(image, topicId, timeMs);
  }

  /// The compacted topics that are not known to have been complete within `delete.retention.ms`.
  public List<String> overdueTopics() {
    return compactedTopics().stream()
        .filter(topic -> elapsedMs(topic, host.nowMs()) > retentionMs(topic))
        .map(TopicImage::name)
        .toList();
  }

  public CompletableFuture<?> store() {
    long nowMs = host.nowMs();
    List<TopicImage> due = compactedTopics().stream().filter(topic -> isDue(topic, nowMs)).toList();
    if (due.isEmpty()) {
      return completedFuture(null);
    }
    return host.brokers()
        .partitions(link)
        .thenCompose(logs -> {
          List<LinkUpdate> updates = new ArrayList<>();
          for (TopicImage topic : due) {
            long caughtUpMs = caughtUpMs(topic, logs, nowMs);
            if (isDue(topic, caughtUpMs)) {
              updates.add(LinkUpdate.of(put(host.image(), topic.id(), caughtUpMs)));
            }
          }
          return host.update(link, updates);
        });
  }

  /// 0 if the RPO of any partition is unknown.
  private static long caughtUpMs(
      TopicImage topic, Map<TopicPartition, LinkedPartitionStatus> logs, long nowMs) {
    return topic.partitions().keySet().stream()
        .map(index -> logs.get(new TopicPartition(topic.name(), index)))
        .mapToLong(log -> log != null && log.rpoMs() instanceof Long rpoMs ? nowMs - rpoMs : 0)
        .min()
        .orElse(0);
  }

  private boolean isDue(TopicImage topic, long timeMs) {
    return elapsedMs(topic, timeMs) > retentionMs(topic) / UPDATES_PER_RETENTION;
  }

  private long elapsedMs(TopicImage topic, long timeMs) {
    return timeMs - storedMs(host.image(), topic.id());
  }

  private List<TopicImage> compactedTopics() {
    MetadataImage image = host.image();
    return link.topics(image).keySet().stream()
        .map(image.topics()::getTopic)
        .filter(topic ->
            setting(topic, TopicConfig.CLEANUP_POLICY_CONFIG)
                    .contains(TopicConfig.CLEANUP_POLICY_COMPACT)
                || FormerlyCompacted.contains(image, topic.name()))
        .toList();
  }

  private long retentionMs(TopicImage topic) {
    return Long.parseLong(setting(topic, TopicConfig.DELETE_RETENTION_MS_CONFIG).strip());
  }

  private String setting(TopicImage topic, String name) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    return host.image().configs().configMapForResource(resource).get(name) instanceof String value
        ? value
        : Invariant.present(defaults.get(name), name);
  }
}

package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.linking.host.LinkHost;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.linking.partition.PartitionLink.PendingCompaction;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.state.Link;
import io.millrace.log.config.CompactionConfig;
import io.millrace.replication.partition.Partition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// Permits the compaction of this broker's mirror replicas. Settings are copied later than records,
/// so a replica compacts only records that it had before the source last confirmed its settings.
public final class MirrorCompaction {
  private static final int SYNC_INTERVALS = 2;

  private record Waiting(Partition partition, PendingCompaction compaction) {}

  private final LinkHost host;

  /// The links with a running or recent check.
  private final Set<String> checked = new HashSet<>();

  public MirrorCompaction(LinkHost host) {
    this.host = host;
  }

  /// Contacts the source only if a compacted replica has a new sealed segment. The link's
  /// coordinator reports failures, because it sends the same requests.
  public void maybeCheck(Link link, List<Partition> replicas) {
    if (link.state().fetches() && checked.add(link.name())) {
      completedFuture(link)
          .thenCompose(_ -> check(link, replicas))
          .whenComplete((_, _) ->
              host.after(
                  SYNC_INTERVALS * host.settings().syncIntervalMs(),
                  () -> checked.remove(link.name())));
    }
  }

  private CompletableFuture<?> check(Link link, List<Partition> replicas) {
    Map<String, List<Waiting>> byTopic = new TreeMap<>();
    for (Partition replica : replicas) {
      if (new PartitionLink(replica).pendingCompaction() instanceof PendingCompaction pending) {
        byTopic
            .computeIfAbsent(replica.id().topic(), _ -> new ArrayList<>())
            .add(new Waiting(replica, pending));
      }
    }
    return byTopic.isEmpty()
        ? completedFuture(null)
        : host.metadata(link).thenCompose(source -> confirm(link, source, byTopic));
  }

  private CompletableFuture<?> confirm(
      Link link, RemoteMetadata source, Map<String, List<Waiting>> byTopic) {
    Map<String, MetadataResponseTopic> topics = new TreeMap<>();
    byTopic.forEach((name, replicas) -> {
      if (source.topics().get(replicas.getFirst().partition.id().topicId())
          instanceof MetadataResponseTopic topic) {
        topics.put(name, topic);
      }
    });
    var sync = new TopicSync(host, link, source);
    return sync.withSettings(
        topics,
        (name, settings) -> {
          var copied = settings.stream().filter(it -> sync.follows(it.name())).toList();
          for (Waiting replica : byTopic.getOrDefault(name, List.of())) {
            if (copied.stream().allMatch(it -> permits(it, replica.compaction.config()))) {
              new PartitionLink(replica.partition).permit(replica.compaction);
            }
          }
          return completedFuture(null);
        });
  }

  /// Whether the source may remove all that the mirror would.
  private static boolean permits(DescribeConfigsResourceResult source, CompactionConfig mirror) {
    return switch (source.name()) {
      case TopicConfig.CLEANUP_POLICY_CONFIG ->
          source.value().contains(TopicConfig.CLEANUP_POLICY_COMPACT);
      case TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG ->
          Long.parseLong(source.value().strip()) <= mirror.minLagMs();
      case TopicConfig.DELETE_RETENTION_MS_CONFIG ->
          Long.parseLong(source.value().strip()) <= mirror.tombstoneMs();
      default -> true;
    };
  }
}

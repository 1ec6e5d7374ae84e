package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.CopiedSettings;
import io.millrace.admin.link.LinkSpec;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.FormerlyCompacted;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations.PeerInfo;
import io.millrace.log.history.EpochJumps;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.SettingsChange;
import io.millrace.metadata.link.LinkUpdate.TopicChange;
import io.millrace.metadata.link.LinkUpdate.TopicDefinition;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import io.millrace.spi.TopicGrowth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Creates mirror topics, and follows the partitions and settings of their sources.
public record TopicSync(LinkHost host, Link link, RemoteMetadata source) {
  private static final int TOPICS_PER_REQUEST = 200;

  /// Copied once, to a new mirror in a cluster with tiered storage.
  private static final List<String> TIER_SETTINGS =
      List.of(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, "local.retention.*");

  public CompletableFuture<TopicSelection> select() {
    var selection = TopicSelection.of(link, host.image(), source, PeerInfo.NO_LINKS);
    return link.prefix().isEmpty()
            && selection.added().values().stream().noneMatch(TopicSync::mayBeMirror)
        ? completedFuture(selection)
        : host.sourceInfo(link)
            .thenApply(info -> TopicSelection.of(link, host.image(), source, info));
  }

  /// A mirror begins with a leader epoch of at least the margin, so a new topic needs no handshake.
  private static boolean mayBeMirror(MetadataResponseTopic topic) {
    return leaderEpoch(topic) >= EpochJumps.MIRROR_MARGIN;
  }

  private static int leaderEpoch(MetadataResponseTopic topic) {
    return topic.partitions().stream()
        .mapToInt(MetadataResponsePartition::leaderEpoch)
        .max()
        .orElse(0);
  }

  public CompletableFuture<?> addTopics(TopicSelection selection) {
    return withSettings(
        selection.added(),
        (name, settings) ->
            host.update(
                link,
                List.of(
                    addition(
                        name, Objects.requireNonNull(selection.added().get(name)), settings))));
  }

  public CompletableFuture<?> addPartitions(TopicSelection selection) {
    List<LinkUpdate> updates = new ArrayList<>();
    List<TopicGrowth.Target> targets = new ArrayList<>();
    selection
        .mirrored()
        .forEach((name, remote) -> {
          if (host.image().topics().getTopic(remote.topicId()) instanceof TopicImage local
              && local.partitions().size() < remote.partitions().size()) {
            targets.add(new TopicGrowth.Target(name, remote.partitions().size()));
            updates.add(LinkUpdate.of(TopicChange.atLeast(local, remote.partitions().size(), 0)));
          }
        });
    return host.prepareGrowth(targets).thenCompose(_ -> host.update(link, updates));
  }

  public CompletableFuture<?> copySettings(TopicSelection selection) {
    return withSettings(
        selection.mirrored(),
        (name, settings) -> alter(name, copied(name, settings, this::follows)));
  }

  private LinkUpdate addition(
      String name, MetadataResponseTopic remote, List<DescribeConfigsResourceResult> settings) {
    MetadataImage image = host.image();
    if (LinkedTopic.of(image, name) instanceof LinkedTopic detached) {
      return LinkUpdate.of(LinkedTopic.TABLE.put(image, name, detached.inLink(link.name())));
    }
    int replicas =
        Math.clamp(
            Objects.requireNonNullElse(
                link.spec().replicationFactor(),
                remote.partitions().getFirst().replicaNodes().size()),
            1,
            image.cluster().brokers().size());
    int epoch = leaderEpoch(remote) + EpochJumps.MIRROR_MARGIN;
    boolean tiers = !host.settings().tierStore().isEmpty();
    var definition =
        new TopicDefinition(
            name,
            replicas,
            copied(
                name,
                settings,
                key ->
                    follows(key)
                        || (tiers && LinkSpec.matches(TIER_SETTINGS, key) && !isExcluded(key))));
    return LinkUpdate.of(
        new TopicChange(
            remote.topicId().toString(), remote.partitions().size(), epoch, false, definition),
        CaughtUpTimes.put(image, remote.topicId(), host.nowMs()),
        LinkedTopic.TABLE.put(
            image, name, new LinkedTopic(link.name(), remote.topicId(), Mode.MIRROR, 0, false)));
  }

  boolean follows(String key) {
    return CopiedSettings.includes(key, link.spec().settingsExclude());
  }

  private boolean isExcluded(String key) {
    return LinkSpec.matches(link.spec().settingsExclude(), key);
  }

  private Map<String, String> copied(
      String topic, List<DescribeConfigsResourceResult> settings, Predicate<String> selected) {
    return new SourceSettings(topic, settings)
        .overrides(host.broker().topicDefaults().get(), selected);
  }

  private CompletableFuture<?> alter(String topic, Map<String, String> wanted) {
    var current =
        new TreeMap<>(
            host.image()
                .configs()
                .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
    Map<String, String> changed = new TreeMap<>(wanted);
    changed.entrySet().removeAll(current.entrySet());
    List<String> deleted =
        current.keySet().stream().filter(key -> follows(key) && !wanted.containsKey(key)).toList();
    List<LinkUpdate> updates = new ArrayList<>();
    if (follows(TopicConfig.CLEANUP_POLICY_CONFIG)) {
      new UndoneCompactions(host)
          .compare(topic, compacts(current), compacts(wanted))
          .ifPresent(updates::add);
    }
    if (!changed.isEmpty() || !deleted.isEmpty()) {
      if (compacts(current)
          && !compacts(wanted)
          && host.image().topics().getTopic(topic) instanceof TopicImage local) {
        updates.add(FormerlyCompacted.add(host.image(), local));
      }
      updates.add(LinkUpdate.of(new SettingsChange(topic, changed, deleted)));
    }
    return updates.isEmpty()
        ? completedFuture(null)
        : host.update(link, List.of(LinkUpdate.merge(updates)));
  }

  private boolean compacts(Map<String, String> overrides) {
    String key = TopicConfig.CLEANUP_POLICY_CONFIG;
    return overrides
        .getOrDefault(key, host.broker().topicDefaults().get().getOrDefault(key, ""))
        .contains(TopicConfig.CLEANUP_POLICY_COMPACT);
  }

  /// Runs the action for each topic, even if it fails for others.
  CompletableFuture<?> withSettings(
      Map<String, MetadataResponseTopic> topics,
      BiFunction<String, List<DescribeConfigsResourceResult>, CompletableFuture<?>> action) {
    List<CompletableFuture<?>> actions = new ArrayList<>();
    return Requests.inChunks(
            List.copyOf(topics.entrySet()),
            TOPICS_PER_REQUEST,
            chunk -> {
              Map<String, String> localNames = new TreeMap<>();
              chunk.forEach(entry -> localNames.put(entry.getValue().name(), entry.getKey()));
              return host.remote(link)
                  .describeConfigs(ConfigResource.Type.TOPIC, localNames.keySet())
                  .thenAccept(results -> {
                    for (var result : results) {
                      actions.add(
                          completedFuture(result)
                              .thenCompose(_ -> {
                                Requests.check(
                                    result.errorCode(),
                                    "describe the settings of the source topic "
                                        + result.resourceName());
                                return action.apply(
                                    Objects.requireNonNull(localNames.get(result.resourceName())),
                                    result.configs());
                              }));
                    }
                  });
            })
        .thenCompose(_ -> CompletableFuture.allOf(actions.toArray(CompletableFuture<?>[]::new)));
  }
}

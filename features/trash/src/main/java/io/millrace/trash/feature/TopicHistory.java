package io.millrace.trash.feature;

import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.identity.TopicDeletion;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.spi.BrokerContext;
import io.millrace.trash.MovedReplicas;
import io.millrace.trash.TopicPolicy;
import io.millrace.trash.TrashRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// Follows the settings and deletions of all topics. It is stored, so that it also detects a change
/// that happened while this broker was down, or in its properties file. A monitor that never
/// blocks.
final class TopicHistory implements TrashRules {
  /// Tiered storage repeats a deletion within this time, and must still find it permitted.
  private static final long REMEMBERED_MS = 7_200_000;

  private final BrokerContext broker;
  private final long retentionMs;
  private final Map<Uuid, TopicState> topics = new TreeMap<>();
  final StateFile<TopicState> file;
  final MissedErasures missed;
  final RemoteErasures remote;
  private final MovedReplicas moved;
  private volatile MetadataImage image = MetadataImage.EMPTY;

  /// No state expires at or before this time.
  private long nextExpiryMs = Long.MIN_VALUE;

  /// Blocks.
  TopicHistory(BrokerContext broker, long retentionMs) {
    this.broker = broker;
    this.retentionMs = retentionMs;
    this.remote = new RemoteErasures(broker, this);
    this.moved = new MovedReplicaChecks(broker);
    this.missed = new MissedErasures(broker.nodeId(), this::latest);
    this.file = new StateFile<>(broker, ".millrace_trash_topics", this::states, TopicState::fields);
    if (retentionMs > 0) {
      file.read().stream()
          .map(TopicState::parse)
          .forEach(state -> topics.put(Uuid.fromString(state.id()), state));
    }
  }

  MetadataImage image() {
    return image;
  }

  /// Partitions act on an image before this class receives it.
  private MetadataImage latest() {
    return broker.quorum().image();
  }

  synchronized List<TopicState> states() {
    return List.copyOf(topics.values());
  }

  /// @return the topics whose trash was enabled again
  synchronized List<TopicImage> onImage(MetadataDelta delta, MetadataImage next) {
    MetadataImage before = image;
    image = next;
    if (retentionMs == 0) {
      return List.of();
    }
    List<TopicImage> enabled = new ArrayList<>();
    Set<Uuid> changed = changedTopics(delta, before.isEmpty());
    Map<String, String> defaults =
        changed.isEmpty() ? Map.of() : broker.settings().get().topicDefaults();
    for (Uuid id : changed) {
      if (next.topics().getTopic(id) instanceof TopicImage topic) {
        if (!before.isEmpty()
            && topics.get(id) instanceof TopicState state
            && !state.enabled()
            && isEnabled(next, topic)) {
          enabled.add(topic);
        }
        if (topics.get(id) instanceof TopicState state
            && state.enabled()
            && !isEnabled(next, topic)
            && mayHost(new TopicIdPartition(id, 0, topic.name()))) {
          releaseSegments(id);
        }
        update(topic, defaults);
      } else if (topics.get(id) instanceof TopicState state && !state.isDeleted()) {
        TopicImage last = before.topics().getTopic(id);
        put(
            state.toDeleted(
                nowMs(),
                last == null
                    ? 0
                    : last.partitions().values().stream()
                        .mapToInt(it -> it.leaderEpoch)
                        .max()
                        .orElse(0),
                isKept(state)));
      }
    }
    if (TableRegistry.MISSED_ERASURES.isChanged(delta)) {
      missed.forEach((id, erasure) -> {
        if (cleanup(id).equals(erasure.cleanup())) {
          purge(id, false);
        }
      });
    }
    return enabled;
  }

  /// The state may predate the last change of `trash.enable`.
  private boolean isKept(TopicState state) {
    Deletion deletion = deletion(Uuid.fromString(state.id()));
    return deletion == Deletion.UNRECORDED ? state.enabled() : !deletion.isFinal();
  }

  synchronized Optional<TopicState> state(Uuid topicId) {
    return Optional.ofNullable(topics.get(topicId));
  }

  synchronized Map<String, String> cleanup(Uuid topicId) {
    return topics.get(topicId) instanceof TopicState state ? state.cleanup() : Map.of();
  }

  private Set<Uuid> changedTopics(MetadataDelta delta, boolean first) {
    Set<Uuid> changed = new TreeSet<>();
    Set<ConfigResource> configured =
        delta.configsDelta() == null ? Set.of() : delta.configsDelta().changes().keySet();
    if (first || configured.stream().anyMatch(it -> it.type() == ConfigResource.Type.BROKER)) {
      changed.addAll(topics.keySet());
      changed.addAll(image.topics().topicsById().keySet());
    }
    for (ConfigResource resource : configured) {
      if (image.topics().getTopic(resource.name()) instanceof TopicImage topic) {
        changed.add(topic.id());
      }
    }
    if (delta.topicsDelta() != null) {
      changed.addAll(delta.topicsDelta().deletedTopicIds());
      // A failover changes many topics, but not their shape.
      delta.topicsDelta().changedTopics().keySet().stream()
          .filter(id -> !hasSameShape(id))
          .forEach(changed::add);
    }
    return changed;
  }

  private boolean hasSameShape(Uuid id) {
    return topics.get(id) instanceof TopicState state
        && !state.isDeleted()
        && image.topics().getTopic(id) instanceof TopicImage topic
        && state.definition().partitions() == topic.partitions().size()
        && state.definition().replicas() == replicas(topic);
  }

  private static int replicas(TopicImage topic) {
    return topic.partitions().get(0) instanceof PartitionRegistration first
        ? first.replicas.length - first.removingReplicas.length
        : 0;
  }

  private void update(TopicImage topic, Map<String, String> defaults) {
    Map<String, String> own = overrides(image, topic);
    Map<String, String> cleanup = new TreeMap<>();
    for (String key : TopicState.CLEANUP_KEYS) {
      if (own.getOrDefault(key, defaults.get(key)) instanceof String value) {
        cleanup.put(key, value.trim());
      }
    }
    put(
        topics
            .getOrDefault(topic.id(), TopicState.unknown(topic.id()))
            .toCurrent(
                topic.name(),
                new TopicPolicy.Definition(topic.partitions().size(), replicas(topic), own),
                cleanup,
                isEnabled(image, topic),
                nowMs()));
  }

  private static Map<String, String> overrides(MetadataImage source, TopicImage topic) {
    return source
        .configs()
        .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
  }

  private boolean isEnabled(MetadataImage source, TopicImage topic) {
    return !setting(source, overrides(source, topic), AddedTopicSettings.TRASH_ENABLE)
        .equalsIgnoreCase("false");
  }

  /// The effective value of one of the [AddedTopicSettings]; empty if it is not set.
  String setting(MetadataImage source, Map<String, String> own, String key) {
    var cluster =
        source.configs().configMapForResource(new ConfigResource(ConfigResource.Type.BROKER, ""));
    return own.getOrDefault(
            key, cluster.getOrDefault(key, broker.properties().getOrDefault(key, "")))
        .trim();
  }

  private static long expiryMs(TopicState state) {
    if (state.isDeleted()) {
      return state.deletedMs() + (state.enabled() ? 0 : REMEMBERED_MS);
    }
    return state.former().isEmpty() ? Long.MAX_VALUE : state.changedMs();
  }

  private void put(TopicState state) {
    nextExpiryMs = Math.min(nextExpiryMs, expiryMs(state));
    if (!state.equals(topics.put(Uuid.fromString(state.id()), state))) {
      file.onChange();
    }
  }

  private long nowMs() {
    return broker.world().clock().wallMs();
  }

  /// Ends the protection of changes and deletions before this time.
  synchronized void expireBefore(long timeMs) {
    if (image.isEmpty() || timeMs <= nextExpiryMs) {
      return;
    }
    topics.values().stream()
        .filter(state ->
            state.isDeleted()
                ? state.enabled() && state.deletedMs() < timeMs
                : !state.former().isEmpty() && state.changedMs() < timeMs)
        .toList()
        .forEach(state -> put(state.toFinal()));
    if (topics
        .values()
        .removeIf(state -> state.isDeleted() && state.deletedMs() < timeMs - REMEMBERED_MS)) {
      file.onChange();
    }
    nextExpiryMs =
        topics.values().stream()
            .mapToLong(TopicHistory::expiryMs)
            .reduce(Long.MAX_VALUE, Math::min);
  }

  /// @param deletion whether the topic's deletion is purged, or else its changed settings
  synchronized void purge(Uuid topicId, boolean deletion) {
    if (topics.get(topicId) instanceof TopicState state && state.isDeleted() == deletion) {
      put(state.toFinal());
    }
  }

  /// Remote segments must not expire during a restore.
  synchronized void renew(Uuid topicId) {
    if (topics.get(topicId) instanceof TopicState state && state.isDeleted()) {
      put(state.toDeleted(nowMs(), state.leaderEpoch(), state.enabled()));
    }
  }

  @Override
  public long retentionMs() {
    return retentionMs;
  }

  @Override
  public synchronized @Nullable TopicPolicy policy(Uuid topicId) {
    MetadataImage latest = latest();
    return topics.get(topicId) instanceof TopicState state
        ? state.policy(
            latest.topics().getTopic(topicId) instanceof TopicImage topic
                ? isEnabled(latest, topic)
                : state.enabled(),
            broker.world().clock().recentJumpMs())
        : null;
  }

  /// A topic that this broker has never seen counts as deleted just now. The broker's own settings
  /// apply once, when it learns of the deletion.
  @Override
  public synchronized boolean keepsDeleted(Uuid topicId) {
    Deletion deletion = deletion(topicId);
    if (retentionMs > 0 && !topics.containsKey(topicId)) {
      put(TopicState.unknown(topicId).toDeleted(nowMs(), 0, !deletion.isFinal()));
    }
    return topics.get(topicId) instanceof TopicState state
        && (state.isDeleted()
            ? state.enabled() && deletion != Deletion.PURGED && deletion != Deletion.ERASED
            : isKept(state));
  }

  /// This broker's own state can only delay the expiry that the deletion's row implies.
  @Override
  public long remoteExpiryMs(Uuid topicId) {
    if (keepsDeleted(topicId)) {
      return Long.MAX_VALUE;
    }
    return TopicDeletion.TABLE.get(latest(), topicId) instanceof TopicDeletion row
            && !effectOf(row).isFinal()
        ? row.timeMs() + retentionMs
        : Long.MIN_VALUE;
  }

  @Override
  public long erasedBelow(TopicIdPartition partition) {
    return remote.erasedBelow(partition);
  }

  @Override
  public void onFinalTrim(TopicIdPartition partition, long offset) {
    remote.onFinalTrim(partition, offset);
  }

  @Override
  public void releaseSegments(Uuid topicId) {
    if (mayBeTiered(topicId)) {
      remote.requestSurvey(topicId);
    }
  }

  boolean mayBeTiered(Uuid topicId) {
    return state(topicId).stream().allMatch(it -> it.definition().isTiered());
  }

  @Override
  public Deletion deletion(Uuid topicId) {
    MetadataImage latest = latest();
    return latest.topics().getTopic(topicId) == null
            && TopicDeletion.TABLE.get(latest, topicId) instanceof TopicDeletion recorded
        ? effectOf(recorded)
        : Deletion.UNRECORDED;
  }

  Deletion effectOf(TopicDeletion recorded) {
    String enabled = broker.properties().getOrDefault(AddedTopicSettings.TRASH_ENABLE, "");
    Deletion kept = retentionMs == 0 ? Deletion.BYPASSED : Deletion.KEPT;
    return switch (recorded.copies()) {
      case DEFAULT -> enabled.trim().equalsIgnoreCase("false") ? Deletion.BYPASSED : kept;
      case KEPT -> kept;
      case PURGED -> Deletion.PURGED;
      case ERASED -> Deletion.ERASED;
    };
  }

  @Override
  public boolean missedErasure(Uuid topicId) {
    return missed.isCatchingUp(topicId);
  }

  @Override
  public long missedPurgeMs(Uuid topicId) {
    return missed.purgeMs(topicId);
  }

  @Override
  public boolean mayHost(TopicIdPartition id) {
    return image.isEmpty()
        || (latest().topics().getPartition(id.topicId(), id.partition())
                instanceof PartitionRegistration partition
            && Replicas.contains(partition.replicas, broker.nodeId()));
  }

  @Override
  public boolean isRestoring(Uuid topicId) {
    return PendingRestore.exists(latest(), topicId);
  }

  @Override
  public MovedReplicas moved() {
    return moved;
  }

  @Override
  public int uncleanEpoch(TopicIdPartition partition) {
    return UncleanElections.lastEpoch(latest(), partition);
  }
}

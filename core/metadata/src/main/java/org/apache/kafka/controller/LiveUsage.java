package org.apache.kafka.controller;

import io.millrace.metadata.limit.Footprint;
import io.millrace.metadata.limit.PrefixLimit;
import io.millrace.metadata.limit.PrefixUsage;
import io.millrace.metadata.table.TableRegistry;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/// The [PrefixUsage] of the active controller's state, which includes uncommitted changes. It sees
/// every record that the controller writes, and reads only the topics that those have touched. All
/// topics are counted once per epoch, and after a change of a limit or of a default. Confined to
/// the controller's thread.
final class LiveUsage {

  private final QuorumController controller;
  private final Map<String, ?> staticProperties;
  private final Set<String> staleTopics = new LinkedHashSet<>();
  private @Nullable PrefixUsage usage;
  private int epoch;

  LiveUsage(QuorumController controller, Map<String, ?> staticProperties) {
    this.controller = controller;
    this.staticProperties = staticProperties;
  }

  /// Before the controller replays the records.
  void onAppend(List<ApiMessageAndVersion> records) {
    if (usage == null) {
      return;
    }
    for (ApiMessageAndVersion record : records) {
      switch (record.message()) {
        case TopicRecord topic -> invalidate(topic.name());
        case RemoveTopicRecord removal -> invalidate(removal.topicId());
        case PartitionRecord partition -> invalidate(partition.topicId());
        case PartitionChangeRecord change
            when change.replicas() != null || change.removingReplicas() != null ->
            invalidate(change.topicId());
        case ConfigRecord setting when affectsAllTopics(setting) -> usage = null;
        case ConfigRecord setting when isOfTopic(setting) -> invalidate(setting.resourceName());
        default -> {}
      }
    }
  }

  static boolean isOfTopic(ConfigRecord setting) {
    return setting.resourceType() == ConfigResource.Type.TOPIC.id();
  }

  private static boolean affectsAllTopics(ConfigRecord setting) {
    return isOfTopic(setting)
        ? setting.resourceName().equals(TableRegistry.PREFIX_LIMITS.resourceName())
        : Footprint.DEFAULT_KEYS.contains(setting.name());
  }

  private void invalidate(Uuid topicId) {
    var topic = controller.replicationControl().getTopic(topicId);
    if (topic != null) {
      invalidate(topic.name());
    }
  }

  /// Makes the next [#current] read the topic again.
  void invalidate(String topic) {
    if (usage != null && usage.covers(topic)) {
      staleTopics.add(topic);
    }
  }

  PrefixUsage current() {
    PrefixUsage known = usage;
    if (known == null || epoch != controller.curClaimEpoch()) {
      known =
          new PrefixUsage(
              PrefixLimit.TABLE.rows(settings(TableRegistry.PREFIX_LIMITS.resourceName())));
      usage = known;
      epoch = controller.curClaimEpoch();
      staleTopics.clear();
      if (!known.prefixes().isEmpty()) {
        controller
            .replicationControl()
            .findAllTopicIds(Long.MAX_VALUE)
            .keySet()
            .forEach(this::invalidate);
      }
    }
    if (!staleTopics.isEmpty()) {
      Footprint.Defaults defaults = defaults();
      for (String topic : staleTopics) {
        known.put(topic, read(topic, defaults));
      }
      staleTopics.clear();
    }
    return known;
  }

  Footprint.Defaults defaults() {
    return new Footprint.Defaults(
        controller.configurationControl().clusterConfig(), staticProperties);
  }

  Map<String, String> settings(String topic) {
    return controller.configurationControl().currentTopicConfig(topic);
  }

  private Footprint read(String topic, Footprint.Defaults defaults) {
    ReplicationControlManager replication = controller.replicationControl();
    Uuid id = replication.getTopicId(topic);
    return id == null
        ? Footprint.NONE
        : Footprint.of(
            replication.getTopic(id).numPartitions(Long.MAX_VALUE),
            index -> replication.getPartition(id, index),
            defaults.replicaBytes(settings(topic)));
  }
}

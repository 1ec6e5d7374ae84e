package io.millrace.admin.change;

import io.millrace.metadata.config.AddedTopicSettings;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// The cluster's metadata, as far as the rules read it. An instance serves one request or command.
public interface Facts {
  record Placement(List<Integer> replicas, boolean hasLeader) {}

  /// @param excludedSettings the patterns of settings that the link does not copy
  record LinkRole(String link, boolean mirror, List<String> excludedSettings) {}

  List<String> topics();

  /// Empty if the topic does not exist.
  Map<Integer, Placement> partitions(String topic);

  /// Empty if it is unknown.
  default String topicId(String topic) {
    return "";
  }

  /// The settings of the resource itself, by their stored names.
  Map<String, String> overrides(ConfigResource resource);

  /// The value of a topic setting if the resource does not override it; null if it is unknown.
  @Nullable String inherited(ConfigResource resource, String key);

  /// The topics that set `change.consent.required=true` themselves.
  List<String> protectedTopics();

  /// Null if the broker has no rack.
  @Nullable String region(int broker);

  short featureLevel(String feature);

  /// 0 if the cluster has no trash.
  long trashRetentionMs();

  /// Whether groups are known to start added partitions at offset 0.
  default boolean initializesAddedPartitions() {
    return false;
  }

  /// Whether all brokers are known to sync before they acknowledge, unless a topic opts out.
  default boolean allBrokersSync() {
    return false;
  }

  /// The fenced brokers; empty if they are unknown.
  default List<Integer> stoppedBrokers() {
    return List.of();
  }

  /// Null if the topic is in no link that this cluster has recorded.
  @Nullable LinkRole linkRole(String topic);

  /// The number of records that failovers have moved to this topic.
  long divergedRecords(String sideTopic);

  /// By share group.
  SortedMap<String, String> deadLetterTopics();

  /// The value in effect; null if it is unknown.
  default @Nullable String setting(ConfigResource resource, String key) {
    String own = overrides(resource).get(Resources.storedKey(resource, key));
    return own != null ? own : inherited(resource, key);
  }

  default boolean requiresConsent(ConfigResource resource) {
    return SettingChange.is(setting(resource, AddedTopicSettings.CONSENT_REQUIRED), true);
  }
}

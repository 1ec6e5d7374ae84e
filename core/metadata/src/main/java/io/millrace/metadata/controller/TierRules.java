package io.millrace.metadata.controller;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.storage.internals.log.LogConfig;

/// Where the settings of tiered topics are judged otherwise than by Kafka.
final class TierRules {

  private static final String CATALOG = "__remote_log_metadata";

  private TierRules() {}

  /// Refuses what would lose records, and lets compacted topics be tiered.
  ///
  /// @param own the topic's settings, which Kafka's rules judge next; changed where they would
  ///   refuse
  static void apply(String topic, Map<String, String> own, Map<String, Object> defaults) {
    Map<String, Object> all = new LinkedHashMap<>(defaults);
    all.putAll(own);
    LogConfig config = new LogConfig(all);
    if (topic.equals(CATALOG)
        && (config.compact || config.retentionMs >= 0 || config.retentionSize >= 0)) {
      throw new InvalidConfigurationException(
          CATALOG
              + " lists all remote segments. It needs cleanup.policy=delete, retention.ms=-1 and retention.bytes=-1.");
    }
    if (!config.remoteStorageEnable()) {
      return;
    }
    if (topic.equals(CATALOG) || Topic.isInternal(topic)) {
      throw new InvalidConfigurationException(
          "The internal topic "
              + topic
              + " cannot be tiered: brokers need it when the store is unreachable.");
    }
    if (config.compact) {
      own.put(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE);
    }
  }
}

package io.millrace.config;

import io.millrace.log.compact.CompactorSettings;
import io.millrace.log.config.LogConfig;
import io.millrace.metadata.config.AddedTopicSettings;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.transaction.TransactionLogConfig;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.ServerLogConfigs;

/// A broker's configuration as of one metadata image: Kafka's defaults, under the node's static
/// properties, under the cluster-wide ones, under those set for this broker. Immutable.
public final class EffectiveConfig {
  /// Holds the largest state of an ordered share-partition, which is written as one record.
  private static final int SHARE_SNAPSHOT_BYTES = 8 << 20;

  private final Map<String, String> staticProperties;
  private final Map<String, String> clusterProperties;
  private final Map<String, String> brokerProperties;
  private final KafkaValues values;
  private final Map<String, String> topicDefaults;
  private final LogConfig logDefaults;
  private final CompactorSettings compactor;
  private final int fetchMaxBytes;

  private EffectiveConfig(
      Map<String, String> staticProperties,
      Map<String, String> clusterProperties,
      Map<String, String> brokerProperties,
      KafkaValues values) {
    this.staticProperties = staticProperties;
    this.clusterProperties = clusterProperties;
    this.brokerProperties = brokerProperties;
    this.values = values;
    this.topicDefaults = topicDefaultsAsText(values);
    this.logDefaults =
        LogConfig.of(topicDefaults)
            .with(
                LogConfig.WRITE_CACHING,
                values.originals().getOrDefault(LogConfig.WRITE_CACHING, false));
    this.compactor = ModuleSettings.compactor(values);
    this.fetchMaxBytes = values.getInt("fetch.max.bytes");
  }

  /// The node's static properties alone.
  static EffectiveConfig of(NodeConfig node) {
    return new EffectiveConfig(node.properties(), Map.of(), Map.of(), node.values());
  }

  /// This with other settings from the cluster's metadata, which must be valid.
  ///
  /// @throws ConfigException where the values do not go together
  EffectiveConfig with(Map<String, String> cluster, Map<String, String> broker) {
    Map<String, String> merged = new LinkedHashMap<>(staticProperties);
    override(merged, cluster);
    override(merged, broker);
    GroupCoordinatorConfig.clampDynamicConfigs(merged);
    return new EffectiveConfig(
        staticProperties, new TreeMap<>(cluster), new TreeMap<>(broker), new KafkaValues(merged));
  }

  /// Sets `overrides` in `properties` and removes the synonyms of what was set, so that the higher
  /// layer wins whatever name it uses (`log.roll.hours` over a static `log.roll.ms`).
  private static void override(Map<String, String> properties, Map<String, String> overrides) {
    overrides.forEach((key, value) -> {
      DynamicBrokerConfig.brokerConfigSynonyms(key, false).forEach(properties::remove);
      properties.put(key, value);
    });
  }

  public KafkaValues values() {
    return values;
  }

  /// The limits of connections and requests in force.
  public SocketLimits sockets() {
    return SocketLimits.of(values);
  }

  /// Most bytes of one Fetch response. Every fetch asks.
  public int fetchMaxBytes() {
    return fetchMaxBytes;
  }

  /// How long a silent producer is remembered.
  public int producerIdExpirationMs() {
    return values.getInt("producer.id.expiration.ms");
  }

  /// Whether a partition takes batches of a transaction only if the coordinator knows that it takes
  /// part (KIP-890).
  public boolean verifiesTransactions() {
    return values.getBoolean(TransactionLogConfig.TRANSACTION_PARTITION_VERIFICATION_ENABLE_CONFIG);
  }

  /// Log directories that get no new replicas, or `*` for all.
  public List<String> cordonedLogDirs() {
    return values.getList(ServerLogConfigs.CORDONED_LOG_DIRS_CONFIG);
  }

  /// What the node was started with.
  public Map<String, String> staticProperties() {
    return staticProperties;
  }

  /// What is set for all brokers of the cluster, as stored.
  public Map<String, String> clusterProperties() {
    return clusterProperties;
  }

  /// What is set for this broker, as stored.
  public Map<String, String> brokerProperties() {
    return brokerProperties;
  }

  /// The settings of logs whose topic sets nothing.
  public LogConfig logDefaults() {
    return logDefaults;
  }

  /// The defaults of all topic settings, by their names in `TopicConfig`.
  public Map<String, String> topicDefaults() {
    return topicDefaults;
  }

  public CompactorSettings compactor() {
    return compactor;
  }

  /// The settings of a topic's logs.
  ///
  /// @param topicProperties what is set for the topic, as stored
  public LogConfig logConfig(String topic, Properties topicProperties) {
    Map<String, String> overrides = new HashMap<>();
    topicProperties.forEach((key, value) -> overrides.put(key.toString(), value.toString()));
    if (AddedTopicSettings.alwaysSyncs(topic)) {
      overrides.put(LogConfig.WRITE_CACHING, "false");
    }
    LogConfig config = overrides.isEmpty() ? logDefaults : logDefaults.with(overrides);
    return topic.equals(Topic.SHARE_GROUP_STATE_TOPIC_NAME)
            && config.maxMessageBytes() < SHARE_SNAPSHOT_BYTES
        ? config.with(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, SHARE_SNAPSHOT_BYTES)
        : config;
  }

  private static Map<String, String> topicDefaultsAsText(KafkaValues values) {
    Map<String, String> text = new HashMap<>();
    values
        .topicDefaults()
        .forEach((key, value) -> {
          ConfigDef.Type type =
              org.apache.kafka.storage.internals.log.LogConfig.configType(key)
                  .orElse(ConfigDef.Type.STRING);
          text.put(key, ConfigDef.convertToString(value, type));
        });
    return Collections.unmodifiableMap(text);
  }
}

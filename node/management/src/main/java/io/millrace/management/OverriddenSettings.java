package io.millrace.management;

import io.millrace.admin.report.SettingWarning;
import io.millrace.config.ConfigView;
import io.millrace.config.EffectiveConfig;
import io.millrace.config.KafkaValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.jspecify.annotations.Nullable;

/// Finds settings of a node's configuration that have no effect because the cluster has stored a
/// different value: as a dynamic setting, or when it created an internal topic.
final class OverriddenSettings {
  private static final String MIN_ISR = TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;

  private final ConfigView configs;
  private final EffectiveConfig current;
  private final KafkaValues declared;
  private final List<SettingWarning> found = new ArrayList<>();

  private OverriddenSettings(ConfigView configs) {
    this.configs = configs;
    current = configs.current();
    declared = configs.node().values();
  }

  static List<SettingWarning> of(ConfigView configs, MetadataImage image) {
    var check = new OverriddenSettings(configs);
    var stored = new TreeSet<>(check.current.clusterProperties().keySet());
    stored.addAll(check.current.brokerProperties().keySet());
    stored.forEach(check::dynamicSetting);
    check.internalTopic(image, Topic.GROUP_METADATA_TOPIC_NAME, "offsets.topic");
    check.internalTopic(image, Topic.TRANSACTION_STATE_TOPIC_NAME, "transaction.state.log");
    check.internalTopic(image, Topic.SHARE_GROUP_STATE_TOPIC_NAME, "share.coordinator.state.topic");
    return check.found;
  }

  private void dynamicSetting(String key) {
    String name =
        DynamicBrokerConfig.brokerConfigSynonyms(key, false).stream()
            .filter(current.staticProperties()::containsKey)
            .findFirst()
            .orElse(null);
    if (name == null || Objects.equals(value(declared, key), value(current.values(), key))) {
      return;
    }
    boolean own = current.brokerProperties().containsKey(key);
    String resource = "broker " + (own ? declared.nodeId() : "default");
    if (key.equals(MIN_ISR) && !own) {
      // The controller stores this one when it creates the cluster, and refuses to delete it.
      String wanted = key + "=" + declared.get(key);
      add(key + "=" + current.values().get(key), wanted, "set " + resource + " " + wanted);
    } else {
      add(key, name, "unset " + resource + " " + key);
    }
  }

  /// Parsed, and in the same unit for all synonyms.
  private static @Nullable Object value(KafkaValues values, String key) {
    for (var synonym : ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS.entrySet()) {
      if (synonym.getValue().equals(key)) {
        return values.topicDefaults().get(synonym.getKey());
      }
    }
    return values.values().containsKey(key) ? values.get(key) : values.originals().get(key);
  }

  private void internalTopic(MetadataImage image, String name, String prefix) {
    TopicImage topic = image.topics().getTopic(name);
    if (topic == null) {
      return;
    }
    int replicas =
        topic.partitions().values().stream().mapToInt(it -> it.replicas.length).min().orElse(0);
    // Missing replicas must be added first, and have a finding of their own.
    topicSetting(name, MIN_ISR, prefix + ".min.isr", replicas);
    topicSetting(name, TopicConfig.SEGMENT_BYTES_CONFIG, prefix + ".segment.bytes", Long.MAX_VALUE);
    partitionCount(topic, prefix + ".num.partitions");
  }

  private void partitionCount(TopicImage topic, String key) {
    int count = topic.partitions().size();
    if (current.staticProperties().containsKey(key) && declared.getInt(key) != count) {
      found.add(
          new SettingWarning(
              false,
              "the stored partition count of " + topic.name() + " overrides the configured " + key,
              "the count cannot change: set "
                  + key
                  + "="
                  + count
                  + " in the node's configuration"));
    }
  }

  private void topicSetting(String topic, String key, String nodeKey, long max) {
    String stored =
        configs.stored(new ConfigResource(ConfigResource.Type.TOPIC, topic)).getProperty(key);
    if (stored != null
        && current.staticProperties().containsKey(nodeKey)
        && declared.values().get(nodeKey) instanceof Number wanted
        && wanted.longValue() <= max
        && !stored.strip().equals(wanted.toString())) {
      add(key + " of " + topic, nodeKey, "set topic " + topic + " " + key + "=" + wanted);
    }
  }

  private void add(String stored, String configured, String command) {
    found.add(
        new SettingWarning(
            false,
            "the stored " + stored + " overrides the configured " + configured,
            "update the node's configuration, or apply its value: millrace config " + command));
  }
}

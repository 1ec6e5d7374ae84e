package io.millrace.metadata.controller;

import io.millrace.metadata.config.AddedTopicSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;

/// Settings of a topic that an earlier version of Kafka took and that today's rules refuse, such as
/// `segment.bytes=14000`.
///
/// They stay in force. Kafka's classes refuse a topic's settings as a whole, so one such value
/// would keep all others from being shown or changed.
public final class OutdatedSettings {

  private static final Map<String, ConfigDef.ConfigKey> TOPIC = LogConfig.configKeys();

  private OutdatedSettings() {}

  /// Those of a topic's stored settings that nobody could set today.
  public static Map<String, String> of(Map<String, String> stored) {
    Map<String, String> outdated = new TreeMap<>();
    stored.forEach((name, value) -> {
      if (!isValid(
          TOPIC.getOrDefault(name, AddedTopicSettings.TOPIC_KEYS.get(name)), name, value)) {
        outdated.put(name, value);
      }
    });
    return outdated;
  }

  /// Whether topics have a setting of this name today.
  public static boolean isKnown(String name) {
    return TOPIC.containsKey(name) || AddedTopicSettings.TOPIC_KEYS.containsKey(name);
  }

  private static boolean isValid(
      ConfigDef.@Nullable ConfigKey key, String name, @Nullable String value) {
    if (key == null) {
      return false;
    }
    try {
      Object parsed = ConfigDef.parseType(name, value, key.type);
      if (key.validator instanceof ConfigDef.ValidList && parsed instanceof List<?> list) {
        // As in ConfigDef.parse. An APPEND of "compact, delete" can store such a repetition.
        parsed = list.stream().distinct().toList();
      }
      if (key.validator != null) {
        key.validator.ensureValid(name, parsed);
      }
      return true;
    } catch (ConfigException _) {
      return false;
    }
  }
}

package io.millrace.metadata.config;

import io.millrace.log.config.LogConfig;
import java.util.Collections;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.internals.Topic;

/// The topic settings that Kafka lacks. Each of [#KEYS] is also a broker setting of the same name,
/// static or cluster-wide, which gives the default for all topics.
public final class AddedTopicSettings {
  public static final String CONSENT_REQUIRED = "change.consent.required";
  public static final String TRASH_ENABLE = "trash.enable";

  /// The definitions by name. They are marked internal, so they are described only where they are
  /// set: tools that copy a topic's settings to Kafka then meet no unknown name.
  public static final Map<String, ConfigDef.ConfigKey> KEYS =
      Collections.unmodifiableMap(definitions().configKeys());

  /// [#KEYS], and the settings that only a topic has.
  public static final Map<String, ConfigDef.ConfigKey> TOPIC_KEYS =
      Collections.unmodifiableMap(ReassignmentThrottles.define(definitions()).configKeys());

  private AddedTopicSettings() {}

  private static ConfigDef definitions() {
    ConfigDef all = new ConfigDef();
    RegionSettings.KEYS.values().forEach(all::define);
    all.defineInternal(
        CONSENT_REQUIRED,
        ConfigDef.Type.BOOLEAN,
        false,
        null,
        ConfigDef.Importance.MEDIUM,
        "Whether a change is refused unless the caller accepts its risks.");
    all.defineInternal(
        TRASH_ENABLE,
        ConfigDef.Type.BOOLEAN,
        true,
        null,
        ConfigDef.Importance.MEDIUM,
        "Whether removed records are kept in the trash.");
    all.defineInternal(
        LogConfig.WRITE_CACHING,
        ConfigDef.Type.BOOLEAN,
        false,
        null,
        ConfigDef.Importance.HIGH,
        "Whether records are acknowledged before they are synced to disk, as in Kafka. A power"
            + " failure of all replicas can then lose them.");
    return all;
  }

  /// Adds the definitions to others.
  public static ConfigDef define(ConfigDef into) {
    KEYS.values().forEach(into::define);
    return into;
  }

  /// @throws ConfigException if one of these settings has an invalid value
  public static void validate(Map<?, ?> properties) {
    TOPIC_KEYS.forEach((name, key) -> {
      if (properties.get(name) instanceof Object value) {
        Object parsed = ConfigDef.parseType(name, value, key.type);
        if (key.validator != null) {
          key.validator.ensureValid(name, parsed);
        }
      }
    });
  }

  /// As [#validate(Map)], for the settings of one topic.
  public static void validate(String topic, Map<String, String> settings) {
    validate(settings);
    if (alwaysSyncs(topic) && cachesWrites(settings)) {
      throw new ConfigException(
          topic + " is always synced, so that a power failure leaves no transaction hanging");
    }
  }

  /// Whether these settings include `write.caching=true`.
  public static boolean cachesWrites(Map<?, ?> settings) {
    return Boolean.parseBoolean(String.valueOf(settings.get(LogConfig.WRITE_CACHING)).trim());
  }

  /// Whether a topic ignores `write.caching`. A transaction that its coordinator has forgotten
  /// would block the consumers of its partitions.
  public static boolean alwaysSyncs(String topic) {
    return topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME);
  }

  public static boolean requiresConsent(Map<String, String> settings) {
    return settings.get(CONSENT_REQUIRED) instanceof String value
        && Boolean.parseBoolean(value.trim());
  }
}

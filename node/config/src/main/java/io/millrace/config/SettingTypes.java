package io.millrace.config;

import io.millrace.metadata.config.AddedTopicSettings;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.DynamicConfig;
import org.jspecify.annotations.Nullable;

/// Decides which values DescribeConfigs and the audit log may show.
public final class SettingTypes {

  private SettingTypes() {}

  /// What is not known may be a secret.
  public static boolean isSecret(ConfigDef.@Nullable Type type) {
    return type == null || type == ConfigDef.Type.PASSWORD;
  }

  /// Null for an unknown setting, and for one whose value is hidden although it is no password.
  public static ConfigDef.@Nullable Type ofBroker(String name) {
    ConfigDef.@Nullable Type type = definedType(name);
    if (type != null) {
      return type;
    }
    // Millrace's own settings stay hidden, except for those that cannot hold a secret.
    if ((ModuleKeys.isDynamic(name) ? SettingCatalog.KEYS : ModuleKeys.DEFINITIONS.configKeys())
                .get(name)
            instanceof ConfigDef.ConfigKey own
        && (own.type == ConfigDef.Type.BOOLEAN || ModuleKeys.isDynamic(name))) {
      return own.type;
    }
    ConfigDef.@Nullable ConfigKey quota = DynamicConfig.Broker.configKeys().get(name);
    if (quota != null) {
      return quota.type;
    }
    for (String synonym : DynamicBrokerConfig.brokerConfigSynonyms(name, true)) {
      type = definedType(synonym);
      if (type != null) {
        return type;
      }
    }
    return null;
  }

  private static ConfigDef.@Nullable Type definedType(String name) {
    ConfigDef.@Nullable ConfigKey key =
        AbstractKafkaConfig.CONFIG_DEF
            .configKeys()
            .getOrDefault(name, AddedTopicSettings.KEYS.get(name));
    return key == null ? null : key.type;
  }
}

package io.millrace.admin.change;

import io.millrace.metadata.config.AddedTopicSettings;
import java.util.Locale;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;

/// Names the resources of changes and their settings.
public final class Resources {
  public static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");

  private Resources() {}

  public static ConfigResource topic(String name) {
    return new ConfigResource(ConfigResource.Type.TOPIC, name);
  }

  public static ConfigResource group(String id) {
    return new ConfigResource(ConfigResource.Type.GROUP, id);
  }

  public static ConfigResource broker(int id) {
    return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
  }

  /// The resource of a risk, such as `topic orders`.
  public static String label(ConfigResource resource) {
    return resource.equals(CLUSTER)
        ? "cluster"
        : resource.type().name().toLowerCase(Locale.ROOT) + " " + resource.name();
  }

  /// The name under which a resource stores a topic setting: `log.retention.ms` in a broker.
  public static String storedKey(ConfigResource resource, String key) {
    return resource.type() == ConfigResource.Type.BROKER
        ? ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS.getOrDefault(key, key)
        : key;
  }

  static boolean isTopicDefault(String brokerKey) {
    return ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS.containsValue(brokerKey)
        || AddedTopicSettings.KEYS.containsKey(brokerKey);
  }
}

package io.millrace.metadata.config;

import io.millrace.metadata.table.TableRegistry;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.metadata.SupportedConfigChecker;
import org.apache.kafka.server.config.DefaultSupportedConfigChecker;
import org.jspecify.annotations.Nullable;

/// The topic settings for clusters that span regions. Kafka has neither. Each is also a broker
/// setting of the same name, static or dynamic, which gives the default for all topics.
///
/// @param minInSyncRacks the number of regions that must have a record before it is committed; 1
///   requires nothing
/// @param preferredLeaderRegion null for none
public record RegionSettings(int minInSyncRacks, @Nullable String preferredLeaderRegion) {

  public static final String MIN_IN_SYNC_RACKS = "min.insync.racks";
  public static final String PREFERRED_LEADER_REGION = "preferred.leader.region";

  static final Map<String, ConfigDef.ConfigKey> KEYS =
      Collections.unmodifiableMap(
          new ConfigDef()
              .defineInternal(
                  MIN_IN_SYNC_RACKS,
                  Type.INT,
                  1,
                  Range.atLeast(1),
                  Importance.MEDIUM,
                  "The number of regions that must have in-sync replicas for a write with acks=all.")
              .defineInternal(
                  PREFERRED_LEADER_REGION,
                  Type.STRING,
                  "",
                  RegionSettings::checkRegion,
                  Importance.MEDIUM,
                  "The region in which leaders are preferred. Empty for none.")
              .configKeys());

  /// Takes each setting from the first layer that has a valid value for it.
  public static RegionSettings of(Map<?, ?>... layers) {
    String region = (String) resolve(PREFERRED_LEADER_REGION, layers);
    return new RegionSettings(
        (Integer) resolve(MIN_IN_SYNC_RACKS, layers), region.isEmpty() ? null : region);
  }

  /// A topic's settings, over the cluster's defaults, over a node's static properties.
  public static RegionSettings ofTopic(
      ConfigurationsImage configs, String topic, Map<?, ?> staticProperties) {
    return of(
        configs.configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic)),
        configs.configMapForResource(new ConfigResource(ConfigResource.Type.BROKER, "")),
        staticProperties);
  }

  /// Whether these settings add a requirement to `previous`.
  public boolean requiresMoreThan(RegionSettings previous) {
    return minInSyncRacks > previous.minInSyncRacks
        || (preferredLeaderRegion != null
            && !preferredLeaderRegion.equals(previous.preferredLeaderRegion));
  }

  /// Kafka's checker with these names added. Images drop every setting that it does not support.
  public static SupportedConfigChecker supportedConfigs() {
    SupportedConfigChecker kafka = new DefaultSupportedConfigChecker();
    return (type, name) ->
        AddedTopicSettings.TOPIC_KEYS.containsKey(name)
            || TableRegistry.isStoredName(name)
            || kafka.isSupported(type, name)
            || (type == ConfigResource.Type.GROUP
                && QueueSettings.DEFINITIONS.names().contains(name));
  }

  private static Object resolve(String name, Map<?, ?>[] layers) {
    ConfigDef.ConfigKey key = Objects.requireNonNull(KEYS.get(name));
    for (Map<?, ?> layer : layers) {
      if (layer.get(name) instanceof Object value) {
        try {
          return parse(key, value);
        } catch (ConfigException _) {
          // Kafka and earlier releases store broker settings of unknown names unchecked.
        }
      }
    }
    return key.defaultValue;
  }

  private static Object parse(ConfigDef.ConfigKey key, Object value) {
    Object parsed = ConfigDef.parseType(key.name, value, key.type);
    key.validator.ensureValid(key.name, parsed);
    return parsed;
  }

  private static void checkRegion(String name, Object value) {
    if (String.valueOf(value).contains("/")) {
      throw new ConfigException(
          name, value, "must be a region: the part of broker.rack before the slash");
    }
  }
}

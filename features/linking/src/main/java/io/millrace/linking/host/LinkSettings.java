package io.millrace.linking.host;

import io.millrace.linking.remote.RemoteSettings;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;

/// The broker settings that links depend on.
///
/// @param fetchers connections per link and source broker
/// @param tierStore a hash of `tier.store`; empty if there is none
public record LinkSettings(
    List<RemoteSettings> remotes,
    int syncIntervalMs,
    int fetchers,
    String tierStore,
    long offsetRetentionMs) {
  private static final String TIER_STORE = "tier.store";
  private static final String SYNC_INTERVAL = "link.sync.interval.ms";
  private static final String FETCHERS = "link.fetchers";

  public static final ConfigDef DEFINITIONS =
      new ConfigDef()
          .define(
              SYNC_INTERVAL,
              ConfigDef.Type.INT,
              1_000,
              ConfigDef.Range.atLeast(10),
              ConfigDef.Importance.LOW,
              "How often a link copies new topics, partitions and group offsets.")
          .define(
              FETCHERS,
              ConfigDef.Type.INT,
              2,
              ConfigDef.Range.between(1, 64),
              ConfigDef.Importance.LOW,
              "The number of connections per link and source broker.");

  public static LinkSettings of(Map<String, String> properties, AbstractConfig broker) {
    var own = new AbstractConfig(DEFINITIONS, properties, false);
    String store = properties.getOrDefault(TIER_STORE, "").strip();
    return new LinkSettings(
        RemoteSettings.names(properties).stream()
            .map(name -> RemoteSettings.parse(name, properties))
            .toList(),
        own.getInt(SYNC_INTERVAL),
        own.getInt(FETCHERS),
        store.isEmpty() ? "" : hashOfStore(store),
        broker.getInt(GroupCoordinatorConfig.OFFSETS_RETENTION_MINUTES_CONFIG) * 60_000L);
  }

  private static String hashOfStore(String store) {
    return UUID.nameUUIDFromBytes(Utils.utf8((store + "/").replaceAll("/+", "/"))).toString();
  }
}

package io.millrace.toolkit.tier;

import io.millrace.log.config.LogConfig;
import io.millrace.tiering.lead.Expiry;
import io.millrace.tiering.store.PartitionManifest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;

/// The settings of a restored topic: those that were in effect, whatever the new cluster's
/// defaults.
///
/// @param manifest the one with the topic's latest settings
/// @param overrides from the command line
record RestoredSettings(PartitionManifest manifest, Map<String, String> overrides) {

  /// The settings that remove records, with values that remove none. They are always set on the
  /// topic, since a broker's defaults may differ from those that the controller reports.
  private static final Map<String, String> KEEP_ALL =
      Map.of(
          TopicConfig.RETENTION_MS_CONFIG,
          "-1",
          TopicConfig.RETENTION_BYTES_CONFIG,
          "-1",
          TopicConfig.CLEANUP_POLICY_CONFIG,
          TopicConfig.CLEANUP_POLICY_DELETE);

  /// @param newDefaults of the new cluster, as far as they are known. An equal value stays
  ///   inherited
  Map<String, String> forCluster(Map<String, String> newDefaults, int replicas) {
    Map<String, String> settings = new TreeMap<>(KEEP_ALL);
    manifest
        .defaults()
        .forEach((key, value) -> {
          if (KEEP_ALL.containsKey(key) || !value.equals(newDefaults.get(key))) {
            settings.put(key, value);
          }
        });
    settings.computeIfPresent(
        TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG,
        (_, value) -> Integer.toString(Math.min(replicas, Integer.parseInt(value))));
    settings.putAll(manifest.settings());
    settings.putAll(overrides);
    return settings;
  }

  /// Names the settings that the manifest lacks.
  Optional<String> unknownWarning() {
    List<String> assumed =
        KEEP_ALL.keySet().stream()
            .filter(key ->
                Stream.of(manifest.defaults(), manifest.settings(), overrides)
                    .noneMatch(known -> known.containsKey(key)))
            .sorted()
            .map(key -> key + "=" + KEEP_ALL.get(key))
            .toList();
    return assumed.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the store does not record the former cluster's defaults, so "
                + manifest.partition().topic()
                + " gets "
                + String.join(", ", assumed)
                + "; --topic-config sets other values");
  }

  /// Names the offsets of a partition that these settings would remove at once.
  Optional<String> retentionWarning(PartitionManifest partition, long nowMs) {
    LogConfig config = LogConfig.of(forCluster(Map.of(), manifest.replicas()));
    StoredPartition stored = StoredPartition.of(partition);
    if (!config.tier().enabled() && stored.segments() > 0) {
      return Optional.of(
          "tiering was being switched off: the remote records of "
              + stored.id().topicPartition()
              + " will be removed");
    }
    long expired = Expiry.expiredBelow(partition.segments(), config, nowMs);
    return expired <= stored.start()
        ? Optional.empty()
        : Optional.of(
            "retention will remove offsets "
                + StoredPartition.range(stored.start(), expired)
                + " of "
                + stored.id().topicPartition()
                + " right after the restore (retention.ms="
                + config.retentionMs()
                + ", retention.bytes="
                + config.retentionBytes()
                + "); set both to -1 with --topic-config to keep them");
  }
}

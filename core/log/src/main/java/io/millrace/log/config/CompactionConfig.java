package io.millrace.log.config;

import java.util.Map;
import org.apache.kafka.common.config.TopicConfig;

/// When a log with `cleanup.policy=compact` is compacted, and how long its tombstones stay, in
/// Kafka's meaning of each (`TopicConfig`).
///
/// @param minLagMs younger records are left alone
/// @param maxLagMs after which a record is compacted whatever the ratio
/// @param tombstoneMs how long a record without a value is kept (`delete.retention.ms`)
/// @param minDirtyRatio share of what was never compacted above which it is worth reading all
public record CompactionConfig(
    long minLagMs, long maxLagMs, long tombstoneMs, double minDirtyRatio) {

  /// Kafka's defaults.
  public static final CompactionConfig DEFAULTS =
      new CompactionConfig(0, Long.MAX_VALUE, 86_400_000, 0.5);

  /// Whether `max.compaction.lag.ms` is set. Deleted keys then leave the disk without further
  /// writes.
  public boolean hasMaxLag() {
    return maxLagMs != Long.MAX_VALUE;
  }

  /// This with some settings replaced, by Kafka's names. Values have been validated before.
  CompactionConfig with(Map<String, String> settings) {
    return new CompactionConfig(
        number(settings, TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG, minLagMs),
        number(settings, TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG, maxLagMs),
        number(settings, TopicConfig.DELETE_RETENTION_MS_CONFIG, tombstoneMs),
        Double.parseDouble(
            settings.getOrDefault(
                TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG, Double.toString(minDirtyRatio))));
  }

  private static long number(Map<String, String> settings, String name, long otherwise) {
    String value = settings.get(name);
    return value == null ? otherwise : Long.parseLong(value.trim());
  }
}

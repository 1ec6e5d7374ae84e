package io.millrace.log.config;

import org.apache.kafka.common.config.TopicConfig;

/// Whether older segments of a log are copied to remote storage, and how long they stay on disk
/// (KIP-405, KIP-950, KIP-1241).
///
/// @param copyDisabled whether remote segments are only read and expired
/// @param localRetentionMs -1 for no bound, [#AS_RETENTION] for that of the whole log
/// @param localRetentionBytes likewise
/// @param copyLagMs how old a segment gets before it is copied; -1 for the local retention
/// @param copyLagBytes how many bytes follow a segment before it is copied; -1 likewise
public record TierConfig(
    boolean enabled,
    boolean copyDisabled,
    long localRetentionMs,
    long localRetentionBytes,
    long copyLagMs,
    long copyLagBytes) {

  static final long AS_RETENTION = -2;

  /// Kafka's defaults.
  public static final TierConfig DEFAULTS =
      new TierConfig(false, false, AS_RETENTION, AS_RETENTION, 0, -1);

  TierConfig with(LogConfig.Values v) {
    return new TierConfig(
        v.flag(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, enabled),
        v.flag(TopicConfig.REMOTE_LOG_COPY_DISABLE_CONFIG, copyDisabled),
        v.number(TopicConfig.LOCAL_LOG_RETENTION_MS_CONFIG, localRetentionMs),
        v.number(TopicConfig.LOCAL_LOG_RETENTION_BYTES_CONFIG, localRetentionBytes),
        v.number(TopicConfig.REMOTE_COPY_LAG_MS_CONFIG, copyLagMs),
        v.number(TopicConfig.REMOTE_COPY_LAG_BYTES_CONFIG, copyLagBytes));
  }

  /// Whether new segments are copied.
  public boolean copies() {
    return enabled && !copyDisabled;
  }
}

package io.millrace.tiering.host;

import io.millrace.log.compact.CompactorSettings;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.apache.kafka.server.log.remote.storage.RemoteLogManagerConfig;

/// A broker's settings for tiered storage, by Kafka's names where Kafka has one.
///
/// @param lookMs how often each partition is looked at
/// @param retentionCheckMs `log.retention.check.interval.ms`
/// @param leadersAtOnce how many partitions upload or delete at a time
/// @param cacheIdleMs after how long the cache drops what nobody reads
/// @param startsAtLastTiered whether a new follower leaves out all that is remote (KIP-1023)
/// @param topicDefaults the broker's defaults, by the names of topic settings
public record TieringSettings(
    String clusterId,
    Map<String, String> topicDefaults,
    long lookMs,
    long retentionCheckMs,
    long firstBackoffMs,
    long longestBackoffMs,
    int leadersAtOnce,
    long uploadRate,
    long downloadRate,
    int fetchWaitMs,
    long searchWaitMs,
    int customMetadataBytes,
    long cacheBytes,
    long cacheIdleMs,
    boolean startsAtLastTiered,
    CompactorSettings compaction) {

  public static final String COPIES_ONLY_TAIL = "follower.fetch.last.tiered.offset.enable";

  /// A look costs microseconds, so Kafka's default of 30 s would only delay copies.
  private static final long USUAL_LOOK_MS = 2_000;

  /// How long an abandoned upload may still be under way: 10 minutes by default.
  public long uploadGraceMs() {
    return 20 * Math.clamp(longestBackoffMs, 250, 90_000L);
  }

  public static TieringSettings of(
      String clusterId,
      Map<String, String> topicDefaults,
      AbstractConfig config,
      long cacheBytes,
      CompactorSettings compaction) {
    RemoteLogManagerConfig remote = new RemoteLogManagerConfig(config);
    boolean named =
        config
            .originals()
            .containsKey(RemoteLogManagerConfig.REMOTE_LOG_MANAGER_TASK_INTERVAL_MS_PROP);
    return new TieringSettings(
        clusterId,
        topicDefaults,
        named ? remote.remoteLogManagerTaskIntervalMs() : USUAL_LOOK_MS,
        config.getLong(ServerLogConfigs.LOG_CLEANUP_INTERVAL_MS_CONFIG),
        remote.remoteLogManagerTaskRetryBackoffMs(),
        remote.remoteLogManagerTaskRetryBackoffMaxMs(),
        remote.remoteLogManagerCopierThreadPoolSize(),
        remote.remoteLogManagerCopyMaxBytesPerSecond(),
        remote.remoteLogManagerFetchMaxBytesPerSecond(),
        remote.remoteFetchMaxWaitMs(),
        remote.remoteListOffsetsRequestTimeoutMs(),
        remote.remoteLogMetadataCustomMetadataMaxBytes(),
        cacheBytes,
        remote.remoteLogIndexFileCacheTtlMs(),
        config.getBoolean(COPIES_ONLY_TAIL),
        compaction);
  }
}

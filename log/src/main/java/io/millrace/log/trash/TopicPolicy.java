package io.millrace.log.trash;

import io.millrace.log.config.LogConfig;
import java.util.Map;

/// What the trash needs to know of a topic.
///
/// @param enabled `trash.enable`
/// @param established the most generous cleanup settings of the last `trash.retention.ms`. Whatever
///   they remove is routine
/// @param changed whether the current settings remove more than that
public record TopicPolicy(
    boolean enabled, LogConfig established, boolean changed, Definition definition) {

  /// How a restore creates the topic.
  ///
  /// @param partitions 0 if unknown
  public record Definition(int partitions, int replicas, Map<String, String> settings) {
    public static final Definition UNKNOWN = new Definition(0, 0, Map.of());
  }

  /// Whether compaction with these settings removes records that the established ones keep.
  public boolean compactsMore(LogConfig current) {
    return enabled
        && current.compact()
        && (!established.compact()
            || current.compaction().minLagMs() < established.compaction().minLagMs()
            || current.compaction().tombstoneMs() < established.compaction().tombstoneMs());
  }

  /// The same for retention.
  boolean expiresMore(LogConfig current) {
    // -1, for no limit, is the largest unsigned value.
    return current.delete()
        && (!established.delete()
            || Long.compareUnsigned(current.retentionMs(), established.retentionMs()) < 0
            || Long.compareUnsigned(current.retentionBytes(), established.retentionBytes()) < 0);
  }
}

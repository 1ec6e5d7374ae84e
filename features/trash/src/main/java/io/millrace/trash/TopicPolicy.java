package io.millrace.trash;

import io.millrace.log.config.LogConfig;
import java.util.Map;
import java.util.TreeMap;

/// What the trash needs to know of a topic.
///
/// @param enabled `trash.enable`
/// @param established the most generous cleanup settings of the last `trash.retention.ms`. Whatever
///   they remove is routine
/// @param formerSettings the established settings that differ from the current ones
public record TopicPolicy(
    boolean enabled,
    LogConfig established,
    Map<String, String> formerSettings,
    Definition definition) {

  /// How a restore creates the topic.
  ///
  /// @param partitions 0 if unknown
  public record Definition(int partitions, int replicas, Map<String, String> settings) {
    public static final Definition UNKNOWN = new Definition(0, 0, Map.of());

    public boolean isTiered() {
      return LogConfig.of(settings).tier().enabled();
    }

    public Map<String, ?> fields() {
      return Map.of(
          "partitions", partitions, "replicas", replicas, "settings", NoteFile.encode(settings));
    }

    public static Definition parse(NoteFile.Line line) {
      return new Definition(
          (int) line.number("partitions"), (int) line.number("replicas"), line.map("settings"));
    }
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

  boolean changed() {
    return !formerSettings.isEmpty();
  }

  Definition formerDefinition() {
    Map<String, String> settings = new TreeMap<>(definition.settings);
    settings.putAll(formerSettings);
    return new Definition(definition.partitions, definition.replicas, settings);
  }
}

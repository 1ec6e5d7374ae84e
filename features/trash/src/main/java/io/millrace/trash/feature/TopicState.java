package io.millrace.trash.feature;

import io.millrace.log.config.LogConfig;
import io.millrace.trash.NoteFile;
import io.millrace.trash.TopicPolicy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;

/// What a broker remembers of a topic, also after a change or its deletion.
///
/// @param cleanup the effective values of the settings that remove records
/// @param former earlier values of those that remove more since `changedMs`
/// @param enabled `trash.enable`; false also for a deleted topic that was purged
/// @param deletedMs 0 while the topic exists
/// @param leaderEpoch the highest at its deletion
record TopicState(
    String id,
    String name,
    TopicPolicy.Definition definition,
    Map<String, String> cleanup,
    Map<String, String> former,
    long changedMs,
    boolean enabled,
    long deletedMs,
    int leaderEpoch) {

  static final List<String> CLEANUP_KEYS =
      List.of(
          TopicConfig.CLEANUP_POLICY_CONFIG,
          TopicConfig.RETENTION_MS_CONFIG,
          TopicConfig.RETENTION_BYTES_CONFIG,
          TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG,
          TopicConfig.DELETE_RETENTION_MS_CONFIG);

  static TopicState unknown(Uuid id) {
    return new TopicState(
        id.toString(), "", TopicPolicy.Definition.UNKNOWN, Map.of(), Map.of(), 0, true, 0, 0);
  }

  /// The topic exists with these settings.
  TopicState toCurrent(
      String topic,
      TopicPolicy.Definition next,
      Map<String, String> nextCleanup,
      boolean nextEnabled,
      long nowMs) {
    Map<String, String> nextFormer = established();
    nextFormer.entrySet().removeIf(old -> !removesMore(old.getKey(), old.getValue(), nextCleanup));
    boolean stricter =
        cleanup.entrySet().stream()
            .anyMatch(old -> removesMore(old.getKey(), old.getValue(), nextCleanup));
    return new TopicState(
        id, topic, next, nextCleanup, nextFormer, stricter ? nowMs : changedMs, nextEnabled, 0, 0);
  }

  private static boolean removesMore(String key, String before, Map<String, String> next) {
    String after = next.getOrDefault(key, before);
    if (key.equals(TopicConfig.CLEANUP_POLICY_CONFIG)) {
      return Stream.of(TopicConfig.CLEANUP_POLICY_DELETE, TopicConfig.CLEANUP_POLICY_COMPACT)
          .anyMatch(policy -> after.contains(policy) && !before.contains(policy));
    }
    // Negative values mean no limit, and are the largest unsigned ones.
    return Long.compareUnsigned(Long.parseLong(after), Long.parseLong(before)) < 0;
  }

  private Map<String, String> established() {
    Map<String, String> all = new TreeMap<>(cleanup);
    all.putAll(former);
    return all;
  }

  TopicState toDeleted(long nowMs, int lastEpoch, boolean kept) {
    return new TopicState(id, name, definition, cleanup, former, changedMs, kept, nowMs, lastEpoch);
  }

  /// The last change or the deletion is final.
  TopicState toFinal() {
    return new TopicState(
        id,
        name,
        definition,
        cleanup,
        Map.of(),
        changedMs,
        enabled && !isDeleted(),
        deletedMs,
        leaderEpoch);
  }

  boolean isDeleted() {
    return deletedMs != 0;
  }

  /// @param jumpMs a recent jump of the clock, which acts like a lower `retention.ms`
  TopicPolicy policy(boolean enabledNow, long jumpMs) {
    LogConfig established = LogConfig.of(established());
    long retentionMs = established.retentionMs();
    if (jumpMs == 0 || !established.delete() || retentionMs < 0) {
      return new TopicPolicy(enabledNow, established, former, definition);
    }
    Map<String, String> beforeJump = new TreeMap<>(former);
    beforeJump.put(
        TopicConfig.RETENTION_MS_CONFIG,
        Long.toString(retentionMs + Math.min(jumpMs, Long.MAX_VALUE - retentionMs)));
    return new TopicPolicy(enabledNow, established.with(beforeJump), beforeJump, definition);
  }

  Map<String, ?> fields() {
    Map<String, Object> fields = new TreeMap<>(definition.fields());
    fields.putAll(
        Map.of(
            "id",
            id,
            "name",
            name,
            "cleanup",
            NoteFile.encode(cleanup),
            "former",
            NoteFile.encode(former),
            "changed-ms",
            changedMs,
            "enabled",
            enabled,
            "deleted-ms",
            deletedMs,
            "leader-epoch",
            leaderEpoch));
    return fields;
  }

  static TopicState parse(NoteFile.Line line) {
    return new TopicState(
        line.text("id"),
        line.text("name"),
        TopicPolicy.Definition.parse(line),
        line.map("cleanup"),
        line.map("former"),
        line.number("changed-ms"),
        line.flag("enabled"),
        line.number("deleted-ms"),
        (int) line.number("leader-epoch"));
  }
}

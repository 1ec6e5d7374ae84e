package io.millrace.admin.config;

import io.millrace.admin.text.Durations;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/// Says which records a change of a topic's setting deletes.
public final class RecordLoss {

  private static final Set<String> LIMITS =
      Set.of(
          TopicConfig.RETENTION_MS_CONFIG,
          TopicConfig.RETENTION_BYTES_CONFIG,
          TopicConfig.CLEANUP_POLICY_CONFIG);

  private RecordLoss() {}

  /// Null where all records stay, and where the value is none that a broker takes.
  ///
  /// @param before what holds now, the brokers' default included; null if unknown
  public static @Nullable String of(String key, @Nullable String before, @Nullable String after) {
    if (before == null || after == null) {
      return LIMITS.contains(key)
          ? "Records may be deleted: the current or inherited value is unknown"
          : null;
    }
    return switch (key) {
      case TopicConfig.RETENTION_MS_CONFIG ->
          isLess(before, after)
              ? "Records older than "
                  + Durations.exact(Long.parseLong(after.trim()))
                  + " are deleted"
              : null;
      case TopicConfig.RETENTION_BYTES_CONFIG ->
          isLess(before, after)
              ? String.format(
                  Locale.ROOT,
                  "Each partition keeps its newest %,d bytes, the rest is deleted",
                  Long.parseLong(after.trim()))
              : null;
      case TopicConfig.CLEANUP_POLICY_CONFIG ->
          begins(TopicConfig.CLEANUP_POLICY_COMPACT, before, after)
              ? "Only the last record of each key stays"
              : begins(TopicConfig.CLEANUP_POLICY_DELETE, before, after)
                  ? "Records past the retention are deleted"
                  : null;
      case TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG ->
          Boolean.parseBoolean(before) && after.strip().equalsIgnoreCase("false")
              ? "Records in remote storage are deleted"
              : null;
      default -> null;
    };
  }

  /// -1 stands for no limit.
  private static boolean isLess(String before, String after) {
    try {
      long now = Long.parseLong(before.trim());
      long then = Long.parseLong(after.trim());
      return then >= 0 && (now < 0 || then < now);
    } catch (NumberFormatException _) {
      return false;
    }
  }

  private static boolean begins(String policy, String before, String after) {
    return has(after, policy) && !has(before, policy);
  }

  private static boolean has(String policies, String policy) {
    return Arrays.stream(policies.split(",")).anyMatch(it -> it.trim().equals(policy));
  }
}

package io.millrace.console.change;

import io.millrace.admin.text.Durations;
import java.util.Arrays;
import java.util.Locale;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/// Says which records a change of a topic's setting deletes.
final class RecordLoss {

  private RecordLoss() {}

  /// Null where all records stay, and where the value is none that a broker takes.
  ///
  /// @param before what holds now, the brokers' default included
  static @Nullable String of(String key, String before, String after) {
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

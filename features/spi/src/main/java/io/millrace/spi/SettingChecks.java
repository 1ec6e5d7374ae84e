package io.millrace.spi;

import org.jspecify.annotations.Nullable;

/// Collects configuration errors, so that a start reports all of them at once.
@FunctionalInterface
public interface SettingChecks {

  /// Records an error for `key` unless the condition holds.
  void require(boolean holds, String key, @Nullable Object value, String reason, String remedy);
}

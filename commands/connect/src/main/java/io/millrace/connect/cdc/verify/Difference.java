package io.millrace.connect.cdc.verify;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A key whose row in the table is not the one that a consumer of the topic has.
///
/// @param key as JSON; the row if the table has no key
/// @param partition of the key's last record; null if there is none
/// @param columns those that differ
public record Difference(Kind kind, String key, @Nullable Integer partition, List<String> columns) {
  public enum Kind {
    /// Only the table has the key.
    MISSING,
    /// Only the topic has the key.
    EXTRA,
    DIFFERENT;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}

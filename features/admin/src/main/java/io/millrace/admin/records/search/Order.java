package io.millrace.admin.records.search;

import io.millrace.admin.client.CallFailure;
import org.jspecify.annotations.Nullable;

/// The direction of a search.
public enum Order {
  NEWEST_FIRST,
  OLDEST_FIRST;

  public static Order parse(@Nullable String text) throws CallFailure {
    return switch (text == null ? "" : text) {
      case "", "newest" -> NEWEST_FIRST;
      case "oldest" -> OLDEST_FIRST;
      default -> throw CallFailure.badRequest("order must be newest or oldest");
    };
  }

  /// Maps a timestamp or offset to its rank. Results are returned in descending rank.
  long rank(long value) {
    return this == NEWEST_FIRST ? value : ~value;
  }
}

package io.millrace.console.group;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A group as lists show it.
///
/// @param behind records that it has not read, as text: it may be a 64-bit number
/// @param complete false if the lag of a partition is unknown; `behind` is then a lower bound
/// @param expired the part of the lag that was deleted before it was read
/// @param behindMs the age of the oldest unread record
/// @param since when it stopped; only where there is a reason
/// @param reason why it does not go on; null where all is well
public record GroupRow(
    String id,
    String state,
    String kind,
    List<String> topics,
    String behind,
    boolean complete,
    String expired,
    @Nullable Long behindMs,
    @Nullable Long since,
    @Nullable String reason,
    int members) {

  /// Those with a reason, then by the age of what waits, then by name.
  static final Comparator<GroupRow> SLOWEST_FIRST =
      Comparator.comparing((GroupRow row) -> row.reason == null)
          .thenComparingLong(row -> -row.lagMs())
          .thenComparing(GroupRow::id);

  /// Zero where it is not known.
  long lagMs() {
    return behindMs == null ? 0 : behindMs;
  }

  GroupRow withReason(String text) {
    return new GroupRow(
        id, state, kind, topics, behind, complete, expired, behindMs, since, text, members);
  }
}

package io.millrace.console.group;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.millrace.admin.records.sendback.DeadLetters;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A group as lists show it.
///
/// @param behind records that it has not read, as text: it may be a 64-bit number
/// @param complete false if the lag of a partition is unknown; `behind` is then a lower bound
/// @param expired the part of the lag that was deleted before it was read
/// @param behindMs the age of the oldest unread record
/// @param since when that record arrived
/// @param reason why it does not go on; null if none is known
/// @param remedy null unless the group needs attention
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
    @Nullable String remedy,
    int members) {

  /// Those that need attention, those with a reason, then by the age of what waits, then by name.
  static final Comparator<GroupRow> SLOWEST_FIRST =
      Comparator.comparing((GroupRow row) -> row.remedy == null)
          .thenComparing(row -> row.reason == null)
          .thenComparingLong(row -> -row.lagMs())
          .thenComparing(GroupRow::id);

  /// Zero where it is not known.
  long lagMs() {
    return behindMs == null ? 0 : behindMs;
  }

  /// False for a group that only stores the progress of a send-back.
  @JsonIgnore
  public boolean isConsumer() {
    return !DeadLetters.isProgressGroup(id);
  }

  GroupRow withReason(String text, @Nullable String advice) {
    return new GroupRow(
        id, state, kind, topics, behind, complete, expired, behindMs, since, text, advice, members);
  }
}

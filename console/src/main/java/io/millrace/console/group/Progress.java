package io.millrace.console.group;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// What was seen of one group since somebody looks: when it committed last, and whether it falls
/// behind. Belongs to the guard of [GroupWatch].
final class Progress {

  private static final long WINDOW_MS = 60_000;
  private static final int MOST_CHANGES = 100;

  /// @param movedMs when the offset was seen to change; -1 where it has not since somebody looks
  /// @param seenMs the first look
  record Commit(long offset, long movedMs, long seenMs) {

    /// For how long it has stood still at least.
    long stoodMs(long nowMs) {
      return nowMs - Math.max(movedMs, seenMs);
    }
  }

  private final Map<TopicPartition, Commit> commits = new HashMap<>();
  private int members = -1;
  private int memberChanges;
  private long changesSinceMs;
  private long behindBefore = -1;
  private long behindBeforeMs;
  private boolean falling;
  private long quietSinceMs = -1;

  void look(long nowMs, GroupFacts group, long behind) {
    group
        .committed()
        .forEach((partition, offset) -> {
          Commit before = commits.get(partition);
          if (before == null) {
            commits.put(partition, new Commit(offset, -1, nowMs));
          } else if (before.offset != offset) {
            commits.put(partition, new Commit(offset, nowMs, before.seenMs));
          }
        });
    commits.keySet().retainAll(group.committed().keySet());
    int hash = group.members().stream().map(GroupFacts.Member::id).sorted().toList().hashCode();
    if (nowMs - changesSinceMs > 5 * WINDOW_MS) {
      changesSinceMs = nowMs;
      memberChanges = 0;
    }
    if (members != hash || group.isRebalancing()) {
      memberChanges = Math.min(MOST_CHANGES, memberChanges + (members == -1 ? 0 : 1));
      members = hash;
    }
    if (nowMs - behindBeforeMs > WINDOW_MS) {
      falling = behindBefore >= 0 && behind > behindBefore + behindBefore / 10;
      behindBefore = behind;
      behindBeforeMs = nowMs;
    }
    if (group.members().isEmpty()) {
      quietSinceMs = quietSinceMs < 0 ? nowMs : quietSinceMs;
    } else {
      quietSinceMs = -1;
    }
  }

  /// The sum of all offsets; -1 before the first look.
  long committed() {
    long sum = 0;
    for (Commit commit : commits.values()) {
      sum += commit.offset;
    }
    return members == -1 ? -1 : sum;
  }

  Commit commit(TopicPartition partition) {
    return commits.getOrDefault(partition, new Commit(-1, -1, 0));
  }

  /// How often members came or went in the last minutes.
  int memberChanges() {
    return memberChanges;
  }

  /// Since when it was seen without members; -1 where it has some.
  long quietSinceMs() {
    return quietSinceMs;
  }

  /// Whether it lags more than a minute ago.
  boolean isFalling() {
    return falling;
  }
}

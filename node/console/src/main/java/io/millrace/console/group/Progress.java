package io.millrace.console.group;

import io.millrace.admin.group.GroupSnapshot;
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
  private boolean grew;
  private boolean falling;
  private boolean catchingUp;

  void look(long nowMs, GroupSnapshot group, long behind) {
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
    int hash = group.members().stream().map(GroupSnapshot.Member::id).sorted().toList().hashCode();
    if (nowMs - changesSinceMs > 5 * WINDOW_MS) {
      changesSinceMs = nowMs;
      memberChanges = 0;
    }
    if (members != hash || group.isRebalancing()) {
      memberChanges = Math.min(MOST_CHANGES, memberChanges + (members == -1 ? 0 : 1));
      members = hash;
    }
    if (nowMs - behindBeforeMs > WINDOW_MS) {
      boolean grows = behindBefore >= 0 && behind > behindBefore;
      // A large lag never grows by a tenth in a minute.
      falling = grows && (grew || behind > behindBefore + behindBefore / 10);
      grew = grows;
      catchingUp = behind < behindBefore;
      behindBefore = behind;
      behindBeforeMs = nowMs;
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

  /// Whether its lag has grown much in the last minute, or in each of the last two.
  boolean isFalling() {
    return falling;
  }

  /// Whether it lags less than a minute ago. Nobody knows that in the first minute.
  boolean isCatchingUp() {
    return catchingUp;
  }
}

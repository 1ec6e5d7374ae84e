package io.millrace.console.group;

import io.millrace.admin.group.GroupProgress;
import io.millrace.console.figures.History;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A group's figures over successive measurements. Belongs to the guard of [GroupWatch].
final class Trend {
  /// Records count as arriving for this long after the last one.
  private static final long ARRIVING_MS = 300_000;

  private final History history = new History();
  private @Nullable GroupProgress last;
  private long lastMs;
  private long arrivingUntilMs;

  void add(long nowMs, GroupProgress lag, boolean hasMembers) {
    if (!lag.isComplete()) {
      return;
    }
    if (last != null) {
      long committed = committed(lag) - committed(last);
      history.add(
          lastMs, nowMs, Math.max(0, committed) * 1e3 / Math.max(1, nowMs - lastMs), lag.lag());
      if (hasMembers || committed != 0) {
        arrivingUntilMs = 0;
      } else if (lag.lag() > last.lag()) {
        arrivingUntilMs = nowMs + ARRIVING_MS;
      }
    }
    last = lag;
    lastMs = nowMs;
  }

  private static long committed(GroupProgress lag) {
    return lag.partitions().stream()
        .mapToLong(it -> Objects.requireNonNullElse(it.committed(), 0L))
        .sum();
  }

  /// Whether the lag has grown lately, and the group has had neither a member nor a commit since.
  boolean growsUnattended(long nowMs) {
    return nowMs < arrivingUntilMs;
  }

  /// Records committed a second, and the lag.
  History history() {
    return history;
  }
}

package io.millrace.simulation.audit.transaction;

import io.millrace.simulation.audit.InvariantBroken;
import org.jspecify.annotations.Nullable;

/// Jepsen's name: a transaction, committed or not, reads every committed record between two that it
/// has read of a partition.
final class IntPollSkip {

  private IntPollSkip() {}

  /// @param next the committed record's offset that follows upon `before`, null for none
  static void check(Object reading, long before, long offset, @Nullable Long next) {
    if (next == null || offset != next) {
      throw new InvariantBroken(
          IntPollSkip.class,
          String.format("%s: %d after %d, where %d is next", reading, offset, before, next));
    }
  }
}

package io.millrace.simulation.audit.transaction;

import io.millrace.simulation.audit.InvariantBroken;

/// Jepsen's name: what a transaction, committed or not, reads of a partition never goes back.
final class IntNonmonotonicPoll {

  private IntNonmonotonicPoll() {}

  static void check(Object reading, long before, long offset) {
    if (offset <= before) {
      throw new InvariantBroken(
          IntNonmonotonicPoll.class, String.format("%s: %d after %d", reading, offset, before));
    }
  }
}

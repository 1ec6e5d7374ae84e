package io.millrace.simulation.audit.transaction;

import io.millrace.simulation.audit.InvariantBroken;

/// KIP-447: who asks for stable offsets gets none of a partition while a transaction is open that
/// commits another one there. Else the next member of a group begins at the old offset, and does
/// again what the transaction has done.
public final class StableOffsets {

  private StableOffsets() {}

  /// The transaction was committed, after its offset had been written.
  ///
  /// @param told what the group's offset was said to be while it was open
  public static InvariantBroken told(String producer, int transaction, long told) {
    return new InvariantBroken(
        StableOffsets.class,
        String.format(
            "%s: the group was said to be at %d for good while transaction %d was open",
            producer, told, transaction));
  }
}

package io.millrace.simulation.audit.transaction;

import io.millrace.simulation.audit.InvariantBroken;

/// Jepsen's *aborted read*, *G1a*: nothing of an aborted transaction is read.
final class AbortedRead {

  private AbortedRead() {}

  /// @param read what of it
  static InvariantBroken of(String producer, int transaction, Object read) {
    return new InvariantBroken(
        AbortedRead.class, producer + ": of transaction " + transaction + " was read: " + read);
  }
}

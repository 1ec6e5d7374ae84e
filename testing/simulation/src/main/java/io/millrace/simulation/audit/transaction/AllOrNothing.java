package io.millrace.simulation.audit.transaction;

import io.millrace.simulation.audit.InvariantBroken;

/// Of a committed transaction everything is read, and the offsets committed with it count; of one
/// whose commit was never answered all or nothing.
final class AllOrNothing {

  private AllOrNothing() {}

  /// @param sent its records, of which so many were found
  static void check(String producer, int transaction, int sent, int found, boolean committed) {
    if (found != sent && (committed || found > 0)) {
      throw new InvariantBroken(
          AllOrNothing.class,
          String.format(
              "%s: %d of %d records of transaction %d were read, which %s",
              producer, found, sent, transaction, committed ? "is committed" : "may be committed"));
    }
  }

  /// @param due what the last committed transaction wrote
  static void checkGroup(String producer, long offset, long due) {
    if (offset != due) {
      throw new InvariantBroken(
          AllOrNothing.class,
          String.format(
              "%s: the group's offset is %d, the last committed transaction wrote %d",
              producer, offset, due));
    }
  }
}

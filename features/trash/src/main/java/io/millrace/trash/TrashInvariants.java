package io.millrace.trash;

import io.millrace.runtime.Invariant;

/// Asserts the package's invariants T1 to T7. They constrain only this node's own changes: a note
/// is loaded as it is, and a missing or damaged folder is an operating condition.
final class TrashInvariants {
  private TrashInvariants() {}

  static void checkUpdate(TrashNote before, TrashNote after) {
    check(
        after.partition().equals(before.partition())
            && (after.cause() == before.cause() || before.cause() == TrashCause.STAGED),
        1,
        after);
    check(
        !before.cause().isHead() || after.extent().committed() >= before.extent().committed(),
        2,
        after);
    check(after.skippedOffsets() >= before.skippedOffsets(), 3, after);
    check(!after.removals().isEmpty(), 5, after);
    check(after.isErased() || !before.isErased(), 4, after);
  }

  static void checkEviction(TrashNote note) {
    check(!note.cause().isPinned(), 6, note);
  }

  /// @param endOffset the segments below it leave the log
  static void checkCovered(TrashItem head, long endOffset) {
    TrashNote note = head.note();
    check(
        head.isRemoved()
            || head.hasMissedUpdate()
            || note.extent().end() >= Math.min(endOffset, note.keepBelow()),
        7,
        note);
  }

  private static void check(boolean holds, int number, TrashNote note) {
    Invariant.check(holds, "trash invariant %d: %s", number, note);
  }
}

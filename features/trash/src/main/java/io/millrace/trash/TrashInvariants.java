package io.millrace.trash;

import io.millrace.runtime.Invariant;

/// The invariants of items. They constrain only this node's own changes: a note is loaded as it is,
/// and a missing or damaged folder is an operating condition.
///
/// 1. An item keeps its partition, and its cause unless it is staged.
/// 2. The offset that a restore of a head item must reach never decreases.
/// 3. An item never forgets that it lacks records.
/// 4. An erased item stays erased.
/// 5. An item has the time of a removal, by which it expires.
/// 6. A full disk evicts neither a pinned nor a staged item.
/// 7. Before a log deletes or rewrites segments, its open head item covers those that it needs.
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
    check(!note.cause().isPinned() && note.cause() != TrashCause.STAGED, 6, note);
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

package io.millrace.directories.scrub;

import io.millrace.log.AbortIndexCheck;
import io.millrace.log.IndexRepair;
import io.millrace.log.ScrubView;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.StoredIndexes;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Looks after the indexes of one segment. The guard of the log is taken for short steps only.
final class IndexMending {

  private IndexMending() {}

  /// Makes the indexes of a segment anew where they are not what they should be. Blocks.
  ///
  /// @return whether they were
  static boolean run(OwnedLog target, ScrubView view) throws IOException {
    return !areSound(target, view) && replace(target, view);
  }

  /// Makes the indexes of a segment anew that have led a reader astray. Blocks.
  ///
  /// @return false where the log has changed: whoever needs them asks again
  static boolean rebuild(OwnedLog target, long segmentOffset) throws IOException {
    @Nullable ScrubView[] taken = new ScrubView[1];
    target.guarded(log -> {
      if (log.activeSegmentBaseOffset() == segmentOffset) {
        // Appends go on in the next one.
        log.roll();
      }
      taken[0] = log.repairs().scrubView(segmentOffset);
    });
    ScrubView view = taken[0];
    if (view == null) {
      return false;
    }
    try {
      return view.baseOffset() == segmentOffset && view.sealed() && replace(target, view);
    } finally {
      view.file().release();
    }
  }

  private static boolean replace(OwnedLog target, ScrubView view) throws IOException {
    @Nullable IndexRepair[] begun = new IndexRepair[1];
    target.guarded(log -> begun[0] = log.repairs().beginIndexRepair(view));
    return complete(target, view, begun[0]);
  }

  /// Replaces a wrong transaction index of a sealed segment that was just scrubbed. Blocks.
  ///
  /// @return whether it was replaced
  static boolean checkAborts(OwnedLog target, ScrubView view) throws IOException {
    @Nullable AbortIndexCheck[] taken = new AbortIndexCheck[1];
    target.guarded(log -> taken[0] = log.repairs().checkAborts(view));
    @Nullable IndexRepair[] begun = new IndexRepair[1];
    if (taken[0] instanceof AbortIndexCheck check && check.isWrong()) {
      target.guarded(_ -> begun[0] = check.beginRepair());
    }
    return complete(target, view, begun[0]);
  }

  private static boolean complete(OwnedLog target, ScrubView view, @Nullable IndexRepair repair)
      throws IOException {
    if (repair == null) {
      return false;
    }
    repair.build(view.file());
    boolean[] mended = new boolean[1];
    target.guarded(log -> mended[0] = repair.finish());
    return mended[0];
  }

  private static boolean areSound(OwnedLog target, ScrubView view) throws IOException {
    @Nullable StoredIndexes[] opened = new StoredIndexes[1];
    target.guarded(log -> opened[0] = log.repairs().storedIndexes(view));
    StoredIndexes stored = opened[0];
    if (stored == null) {
      return true;
    }
    try {
      return stored.areSound();
    } finally {
      stored.close();
    }
  }
}

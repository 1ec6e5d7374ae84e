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
    ScrubView view =
        target.compute(log -> {
          if (log.activeSegmentBaseOffset() == segmentOffset) {
            // Appends go on in the next one.
            log.roll();
          }
          return log.repairs().scrubView(segmentOffset);
        });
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
    return complete(target, view, target.compute(log -> log.repairs().beginIndexRepair(view)));
  }

  /// Replaces a wrong transaction index of a sealed segment that was just scrubbed. Blocks.
  ///
  /// @return whether it was replaced
  static boolean checkAborts(OwnedLog target, ScrubView view) throws IOException {
    return target.compute(log -> log.repairs().checkAborts(view)) instanceof AbortIndexCheck check
        && check.isWrong()
        && complete(target, view, target.compute(_ -> check.beginRepair()));
  }

  private static boolean complete(OwnedLog target, ScrubView view, @Nullable IndexRepair repair)
      throws IOException {
    if (repair == null) {
      return false;
    }
    repair.build(view.file());
    return target.test(_ -> repair.finish());
  }

  private static boolean areSound(OwnedLog target, ScrubView view) throws IOException {
    StoredIndexes stored = target.compute(log -> log.repairs().storedIndexes(view));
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

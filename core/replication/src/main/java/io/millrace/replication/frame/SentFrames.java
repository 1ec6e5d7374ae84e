package io.millrace.replication.frame;

import io.millrace.runtime.Invariant;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The leader's record of the frames that await their acknowledgement: the slot and end offset of
/// each row with batches. Belongs to the stream's loop.
final class SentFrames {

  /// Twice the requests that a follower has in flight.
  static final int MAX_FRAMES = 64;

  private static final class Entry {
    long frame;
    @Nullable LeaderSlot slot;
    long endOffset;
  }

  private final ArrayDeque<Entry> entries = new ArrayDeque<>();
  private final ArrayDeque<Entry> spare = new ArrayDeque<>();

  void add(long frame, LeaderSlot slot, long endOffset) {
    Entry entry = spare.isEmpty() ? new Entry() : spare.removeLast();
    entry.frame = frame;
    entry.slot = slot;
    entry.endOffset = endOffset;
    entries.add(entry);
  }

  /// Acknowledges the rows of the frames below `frames`.
  ///
  /// @return false if rows are left for another call
  boolean acknowledge(long frames) {
    for (int n = 0; !entries.isEmpty() && entries.getFirst().frame < frames; n++) {
      if (n == FrameStream.SLICE) {
        return false;
      }
      Entry entry = entries.remove();
      Invariant.present(entry.slot, "the slot of a sent row").acknowledge(entry.endOffset);
      entry.slot = null;
      if (spare.size() < FrameQueue.MAX_ROWS) {
        spare.add(entry);
      }
    }
    return true;
  }
}

package io.millrace.runtime.real;

import java.util.ArrayDeque;

/// Lets the readers of old records on one loop take turns, and the loop look at its sockets between
/// two turns. So a small request waits for one part of a file, not for all that is queued. Touched
/// by its loop only.
final class BulkTurns {

  /// What is sent between two looks at the sockets, and the rest of the part that reaches it.
  static final int TURN_BYTES = 1 << 20;

  /// The same while bulk readers have the loop for themselves: short turns cost them 2 %.
  static final int LONE_TURN_BYTES = 8 * TURN_BYTES;

  /// Bulk readers count as alone once they got so much, and nobody else has asked for anything.
  static final long LONE_AFTER_BYTES = 1L << 30;

  private final ArrayDeque<Runnable> line = new ArrayDeque<>();
  private int bytesLeft = TURN_BYTES;
  private long bytesUntilAlone = LONE_AFTER_BYTES;
  private boolean serving;

  /// A client that is no bulk reader has asked for something.
  void onOtherRequest() {
    bytesUntilAlone = LONE_AFTER_BYTES;
    bytesLeft = Math.min(bytesLeft, TURN_BYTES);
  }

  /// Whether so many bytes may be sent now. If not, the sender has to [#await] its turn.
  boolean take(int bytes) {
    if (bytesLeft <= 0 || !(serving || line.isEmpty())) {
      return false;
    }
    bytesLeft -= bytes;
    bytesUntilAlone -= bytes;
    return true;
  }

  void await(Runnable sender) {
    line.add(sender);
  }

  /// The loop is about to look at its sockets.
  ///
  /// @return whether it has to [#serve] afterwards
  boolean nextRound() {
    bytesLeft = bytesUntilAlone > 0 ? TURN_BYTES : LONE_TURN_BYTES;
    return !line.isEmpty();
  }

  void serve() {
    serving = true;
    try {
      while (bytesLeft > 0 && !line.isEmpty()) {
        line.remove().run();
      }
    } finally {
      serving = false;
    }
  }
}

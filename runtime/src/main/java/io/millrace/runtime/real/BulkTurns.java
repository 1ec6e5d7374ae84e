package io.millrace.runtime.real;

import java.util.ArrayDeque;

/// Lets the readers of old records on one loop take turns, and the loop look at its sockets between
/// two turns. So a small request waits for one part of a file, not for all that is queued. Touched
/// by its loop only.
final class BulkTurns {

  /// What is sent between two looks at the sockets, and the rest of the part that reaches it.
  static final int TURN_BYTES = 1 << 20;

  private final ArrayDeque<Runnable> line = new ArrayDeque<>();
  private int bytesLeft = TURN_BYTES;
  private boolean serving;

  /// Whether so many bytes may be sent now. If not, the sender has to [#await] its turn.
  boolean take(int bytes) {
    if (bytesLeft <= 0 || !(serving || line.isEmpty())) {
      return false;
    }
    bytesLeft -= bytes;
    return true;
  }

  void await(Runnable sender) {
    line.add(sender);
  }

  /// The loop is about to look at its sockets.
  ///
  /// @return whether it has to [#serve] afterwards
  boolean nextRound() {
    bytesLeft = TURN_BYTES;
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

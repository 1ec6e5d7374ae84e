package io.millrace.runtime.real;

import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/// Sends the small responses of several connections in a row, while a loop goes through its
/// readable sockets. The client's thread is then woken once for all of them, and the kernel's code
/// for sending stays in the CPU's caches. Touched by its loop only.
///
/// A response never waits for a socket that is not readable yet: a lone client sees no delay.
final class SendBurst {

  /// With more, clients and the loop would wait for each other in turns.
  static final int MOST_SENDERS = 8;

  /// A response waits so long, and for the requests of one more connection.
  static final long MOST_NANOS = 200_000;

  /// Responses above this size leave at once, and none waits for requests above it.
  static final int SMALL_BYTES = 8 * 1024;

  private final LongSupplier nanos;
  private final ArrayDeque<Runnable> senders = new ArrayDeque<>();
  private boolean open;
  private long firstNanos;

  SendBurst(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// The loop begins to go through its sockets.
  void open() {
    open = true;
  }

  /// The loop is through with its sockets.
  void close() {
    open = false;
    send();
  }

  /// Runs a sender with the burst, or at once where there is none.
  void add(Runnable sender) {
    senders.add(sender);
    if (!open || senders.size() >= MOST_SENDERS) {
      send();
    } else if (senders.size() == 1) {
      firstNanos = nanos.getAsLong();
    } else if (nanos.getAsLong() - firstNanos >= MOST_NANOS) {
      send();
    }
  }

  /// Runs the senders that wait, in the order in which they came. One of them may call this again.
  void send() {
    for (Runnable sender = senders.poll(); sender != null; sender = senders.poll()) {
      sender.run();
    }
  }
}

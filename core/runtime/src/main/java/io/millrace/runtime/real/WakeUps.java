package io.millrace.runtime.real;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/// The other loops that one loop has posted steps to, and has not woken yet. Each is woken once for
/// all of them, when this loop is through with its sockets or its tasks. So a lone request sees no
/// delay. Touched by its loop only.
final class WakeUps {

  /// A longer turn wakes them in between.
  static final long MAX_DELAY_NANOS = 200_000;

  private final LongSupplier nanos;
  private final List<Runnable> pending = new ArrayList<>();
  private long firstNanos;

  WakeUps(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// @param wakeUp always the same instance for one loop
  void add(Runnable wakeUp) {
    if (pending.isEmpty()) {
      firstNanos = nanos.getAsLong();
    }
    if (!pending.contains(wakeUp)) {
      pending.add(wakeUp);
    }
  }

  /// Between two connections of a turn.
  void runIfOverdue() {
    if (!pending.isEmpty() && nanos.getAsLong() - firstNanos >= MAX_DELAY_NANOS) {
      run();
    }
  }

  void run() {
    while (!pending.isEmpty()) {
      pending.removeLast().run();
    }
  }
}

package io.millrace.runtime.real.kernel;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Asks Linux for a time slice for the thread that owns this. A thread that wakes gets the core of
/// one with a longer slice at once. Shares of the CPU stay the same, so nobody starves and this
/// needs no privilege. Kernels before 6.12 ignore it.
///
/// A new thread has the slice of the thread that started it, until it asks for its own.
public final class TimeSlice {

  /// The number of `sched_setattr`, -1 where it is not known. `sched_getattr` has the next one.
  private static final long SET =
      switch (System.getProperty("os.arch")) {
        case "amd64" -> 314;
        case "aarch64" -> 274;
        default -> -1;
      };

  // struct sched_attr
  private static final int BYTES = 48;
  private static final int POLICY = 4;
  private static final int RUNTIME = 24;
  private static final int USUAL_POLICY = 0;

  private static final int THIS_THREAD = 0;

  private final long nanos;
  private boolean asked = SET < 0;

  private TimeSlice(long nanos) {
    this.nanos = nanos;
  }

  /// For threads whose short steps clients wait for.
  public static TimeSlice prompt() {
    return new TimeSlice(100_000);
  }

  /// The kernel's own.
  public static TimeSlice usual() {
    return new TimeSlice(0);
  }

  /// For threads that move bulk, and give way to all others.
  public static TimeSlice yielding() {
    return new TimeSlice(5_000_000);
  }

  /// For threads that move bulk, and call [Thread#yield] between short steps. Linux may charge a
  /// thread that yields the rest of its slice, so a long one would starve it beside busy threads.
  public static TimeSlice stepwise() {
    return new TimeSlice(200_000);
  }

  /// Asks once, when the node has had enough to do for system calls to be linked.
  public void maybeAsk() {
    if (!asked && LibC.isLinked()) {
      asked = true;
      ask();
    }
  }

  /// Asks once, and links the system calls if need be. For a thread that is about to start others.
  public void askNow() {
    if (!asked && LibC.supported()) {
      LibC.link();
      maybeAsk();
    }
  }

  /// What an operator has set stays: the nice value, or another policy.
  private void ask() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment attributes = arena.allocate(BYTES, Long.BYTES);
      if (LibC.syscall(SET + 1, THIS_THREAD, attributes.address(), BYTES) == 0
          && attributes.get(ValueLayout.JAVA_INT, POLICY) == USUAL_POLICY) {
        attributes.set(ValueLayout.JAVA_LONG, RUNTIME, nanos);
        LibC.syscall(SET, THIS_THREAD, attributes.address(), 0);
      }
    }
  }
}

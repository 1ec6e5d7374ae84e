package io.millrace.runtime.real.kernel;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Asks Linux for a short time slice for the thread that owns this. When such a thread wakes, it
/// gets a core before those that compute. Its share of the CPU stays the same, so this needs no
/// privilege. Kernels before 6.12 ignore it.
public final class TimeSlice {

  private static final long SLICE_NANOS = 100_000;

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

  private boolean asked = SET < 0;

  /// Does it once, when the node has had enough to do for system calls to be linked.
  public void maybeShorten() {
    if (!asked && LibC.isLinked()) {
      asked = true;
      shorten();
    }
  }

  /// What an operator has set stays: the nice value, or another policy.
  private static void shorten() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment attributes = arena.allocate(BYTES, Long.BYTES);
      if (LibC.syscall(SET + 1, 0, attributes.address(), BYTES) == 0
          && attributes.get(ValueLayout.JAVA_INT, POLICY) == USUAL_POLICY) {
        attributes.set(ValueLayout.JAVA_LONG, RUNTIME, SLICE_NANOS);
        LibC.syscall(SET, 0, attributes.address(), 0);
      }
    }
  }
}

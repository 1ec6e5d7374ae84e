package io.millrace.runtime.real.stall;

import io.millrace.runtime.DiskMonitor;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Latencies and unfinished calls of one directory. Thread-safe.
///
/// Only the fastest call of a period counts: a busy CPU delays some calls, and a slow disk all.
final class CallTimes {
  private static final long SLOW_NANOS = 5_000_000;
  private static final int SLOW_WRITES = 3;

  private record Pending(CallKind kind, long startNanos) {}

  private final Map<Thread, Pending> pending = new ConcurrentHashMap<>();
  private final Map<CallKind, Long> fastest = new EnumMap<>(CallKind.class);

  /// By kind. Not synchronized: a race only measures one call more or less.
  private final long[] measuredTick = new long[CallKind.values().length];

  private int slowWrites;
  private volatile boolean slow;

  /// Loops read the clock for one call per tick, and for each call after a slow one.
  boolean isDue(CallKind kind, long tick) {
    if (measuredTick[kind.ordinal()] == tick) {
      return false;
    }
    measuredTick[kind.ordinal()] = tick;
    return true;
  }

  synchronized void record(CallKind kind, long nanos) {
    fastest.merge(kind, nanos, Math::min);
    if (nanos >= SLOW_NANOS) {
      measuredTick[kind.ordinal()] = 0;
    }
    if (kind == CallKind.WRITE) {
      slowWrites = nanos < SLOW_NANOS ? 0 : Math.min(SLOW_WRITES, slowWrites + 1);
      slow = slowWrites == SLOW_WRITES;
    }
  }

  boolean areWritesSlow() {
    return slow;
  }

  <T> T measure(CallKind kind, DiskAction<T> action) throws IOException {
    long startNanos = System.nanoTime();
    pending.put(Thread.currentThread(), new Pending(kind, startNanos));
    try {
      return action.run();
    } finally {
      pending.remove(Thread.currentThread());
      record(kind, System.nanoTime() - startNanos);
    }
  }

  synchronized DiskMonitor.Sample sample(long blockedNanos) {
    long oldest = Math.max(blockedNanos, oldestPendingNanos());
    long latency = -1;
    for (CallKind kind : List.of(CallKind.READ, CallKind.WRITE, CallKind.ENTRY)) {
      latency = Math.max(latency, fastest.getOrDefault(kind, -1L));
    }
    var sample =
        new DiskMonitor.Sample(
            oldest,
            Math.max(pendingNanos(CallKind.SYNC), pendingNanos(CallKind.REMOVAL)),
            latency,
            fastest.getOrDefault(CallKind.SYNC, -1L));
    fastest.clear();
    return sample;
  }

  /// Without syncs and removals, which also take long on a healthy disk.
  long oldestPendingNanos() {
    return Math.max(
        pendingNanos(CallKind.READ),
        Math.max(pendingNanos(CallKind.WRITE), pendingNanos(CallKind.ENTRY)));
  }

  private long pendingNanos(CallKind kind) {
    long oldest = 0;
    for (Pending call : pending.values()) {
      if (call.kind() == kind) {
        oldest = Math.max(oldest, System.nanoTime() - call.startNanos());
      }
    }
    return oldest;
  }
}

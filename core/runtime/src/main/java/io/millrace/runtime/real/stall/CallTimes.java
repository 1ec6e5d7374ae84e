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

  /// Syncs and removals also take long on a healthy disk.
  private static final List<CallKind> QUICK_KINDS =
      List.of(CallKind.READ, CallKind.WRITE, CallKind.ENTRY);

  private static final class Pending {
    private final CallKind kind;
    private final KernelThread thread = KernelThread.current();
    private final long startNanos = System.nanoTime();

    // Used by the sampler only.
    private long sampledNanos = startNanos;
    private long waitedNanos;

    Pending(CallKind kind) {
      this.kind = kind;
    }

    /// The call's age, without the periods at whose end its thread needed only CPU time.
    long sample() {
      long now = System.nanoTime();
      if (!thread.isRunnable()) {
        waitedNanos += now - sampledNanos;
      }
      sampledNanos = now;
      return waitedNanos;
    }
  }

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
    var call = new Pending(kind);
    pending.put(Thread.currentThread(), call);
    try {
      return action.run();
    } finally {
      pending.remove(Thread.currentThread());
      record(kind, System.nanoTime() - call.startNanos);
    }
  }

  DiskMonitor.Sample sample(long blockedNanos) {
    long oldest = blockedNanos;
    long oldestSync = 0;
    for (Pending call : pending.values()) {
      if (QUICK_KINDS.contains(call.kind)) {
        oldest = Math.max(oldest, call.sample());
      } else if (call.kind != CallKind.BULK) {
        oldestSync = Math.max(oldestSync, call.sample());
      }
    }
    return endPeriod(oldest, oldestSync);
  }

  private synchronized DiskMonitor.Sample endPeriod(long pendingNanos, long pendingSyncNanos) {
    long latency = -1;
    for (CallKind kind : QUICK_KINDS) {
      latency = Math.max(latency, fastest.getOrDefault(kind, -1L));
    }
    var sample =
        new DiskMonitor.Sample(
            pendingNanos, pendingSyncNanos, latency, fastest.getOrDefault(CallKind.SYNC, -1L));
    fastest.clear();
    return sample;
  }

  /// The age of the oldest unfinished call that should be quick.
  long oldestPendingNanos() {
    long oldest = 0;
    for (Pending call : pending.values()) {
      if (QUICK_KINDS.contains(call.kind)) {
        oldest = Math.max(oldest, System.nanoTime() - call.startNanos);
      }
    }
    return oldest;
  }
}

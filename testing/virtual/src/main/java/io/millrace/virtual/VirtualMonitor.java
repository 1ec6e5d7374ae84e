package io.millrace.virtual;

import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.DiskStalledException;
import io.millrace.virtual.DiskFaults.Operation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/// The [DiskMonitor] of a virtual directory. A step runs ahead of the world during its disk calls,
/// so a call counts as unfinished until the world reaches its end. Guards are never held that long.
final class VirtualMonitor implements DiskMonitor {
  private static final long LONG_CALL_NANOS = 1_000_000;

  private record Call(Operation kind, long startNanos, long endNanos) {}

  private final Path directory;
  private final Scheduler scheduler;
  private final DiskFaults faults;
  private final List<Call> longCalls = new ArrayList<>();
  private final Map<Operation, Long> fastest = new EnumMap<>(Operation.class);
  private long blockedUntilNanos;
  private boolean requiresCachedReads;

  VirtualMonitor(Path directory, Scheduler scheduler, DiskFaults faults) {
    this.directory = directory;
    this.scheduler = scheduler;
    this.faults = faults;
  }

  /// Lets the time of a call pass, or as much of it as a connection loop waits.
  void elapse(Operation kind, long nanos, boolean deferrable) throws DiskStalledException {
    boolean onLoop = !mayWait();
    if (!onLoop || !isBlocked()) {
      long now = scheduler.now();
      if (nanos < LONG_CALL_NANOS) {
        fastest.merge(kind, nanos, Math::min);
      } else {
        longCalls.add(new Call(kind, now, now + nanos));
      }
      if (!onLoop || nanos <= TIMEOUT_NANOS) {
        scheduler.elapse(nanos);
        return;
      }
      blockedUntilNanos = now + nanos;
      scheduler.elapse(TIMEOUT_NANOS);
    }
    if (!deferrable) {
      throw new DiskStalledException(directory);
    }
  }

  @Override
  public DiskMonitor.Sample sample() {
    long now = scheduler.now();
    long pending = 0;
    long pendingSync = 0;
    for (Call call : longCalls) {
      if (call.endNanos <= now) {
        fastest.merge(call.kind, call.endNanos - call.startNanos, Math::min);
      } else if (call.kind == Operation.SYNC) {
        pendingSync = Math.max(pendingSync, now - call.startNanos);
      } else {
        pending = Math.max(pending, now - call.startNanos);
      }
    }
    longCalls.removeIf(call -> call.endNanos <= now);
    long sync = Objects.requireNonNullElse(fastest.remove(Operation.SYNC), -1L);
    long latency = fastest.values().stream().reduce(-1L, Math::max);
    fastest.clear();
    return new DiskMonitor.Sample(pending, pendingSync, latency, sync);
  }

  @Override
  public boolean isBlocked() {
    return scheduler.now() < blockedUntilNanos;
  }

  @Override
  public void requireCachedReads(boolean required) {
    requiresCachedReads = required && !mayWait();
  }

  boolean requiresCachedReads() {
    return requiresCachedReads;
  }

  @Override
  public boolean runOrDetach(Executor executor, Runnable task, BooleanSupplier detach) {
    if (detach.getAsBoolean() || faults.hangNanos(directory, scheduler.now()) > TIMEOUT_NANOS) {
      executor.execute(task);
      return false;
    }
    task.run();
    return true;
  }

  @Override
  public boolean mayWait() {
    return !(scheduler.current() instanceof VirtualLoop loop
        && loop.node().isConnectionOrServiceLoop(loop));
  }
}

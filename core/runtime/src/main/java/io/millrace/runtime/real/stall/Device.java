package io.millrace.runtime.real.stall;

import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.DiskStalledException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Executes the calls below one monitored directory, by the rules of [DiskMonitor].
final class Device implements DiskMonitor {
  private final Path directory;
  private final DiskMonitor.Owner owner;
  private final Watchdog watchdog;
  private final Runnable onStuckThreads;
  private final CallTimes times = new CallTimes();

  // Guarded by this, which is never held during a disk call.
  private final ArrayDeque<DiskAction.Command> deferred = new ArrayDeque<>();
  private int abandonedCalls;
  private volatile long blockedSinceNanos;
  private volatile boolean blocked;

  Device(Path directory, DiskMonitor.Owner owner, Watchdog watchdog, Runnable onStuckThreads) {
    this.directory = directory;
    this.owner = owner;
    this.watchdog = watchdog;
    this.onStuckThreads = onStuckThreads;
  }

  Path directory() {
    return directory;
  }

  CallTimes times() {
    return times;
  }

  long coarseNanos() {
    return watchdog.coarseNanos();
  }

  <T> T call(CallKind kind, Path path, DiskAction<T> action) throws IOException {
    LoopThread loop = LoopThread.current();
    if (loop != null) {
      return callOnLoop(loop, kind, action);
    }
    return callOnWorker(
        path,
        () -> {
          awaitUnblocked();
          return times.measure(kind, action);
        });
  }

  /// Releases the caller's guard if the action hangs.
  <T> T callOnWorker(Path path, DiskAction<T> action) throws IOException {
    int depth = directory.getNameCount();
    DiskMonitor.Guard guard =
        path.getNameCount() > depth ? owner.heldGuard(path.getName(depth).toString()) : null;
    return guard == null
        ? action.run()
        : GuardedCall.run(watchdog.helpers(), watchdog.delayedGuards(), guard, blocked, action);
  }

  void run(CallKind kind, Path path, DiskAction.Command command) throws IOException {
    call(kind, path, command);
  }

  @SuppressWarnings("unchecked") // The result is the action's.
  <T> T callOnLoop(LoopThread loop, CallKind kind, DiskAction<T> action) throws IOException {
    Object result = blocked ? null : loop.execute(this, kind, action, false);
    if (result == null) {
      throw new DiskStalledException(directory);
    }
    return (T) result;
  }

  void runOrDefer(CallKind kind, Path path, DiskAction.Command command) throws IOException {
    LoopThread loop = LoopThread.current();
    if (loop == null) {
      call(kind, path, command);
    } else if (!defer(command)) {
      loop.execute(this, kind, command, true);
    }
  }

  /// @return false if the directory is not blocked
  synchronized boolean defer(DiskAction.Command command) {
    return blocked && deferred.add(command);
  }

  synchronized boolean blockIf(BooleanSupplier abandon) {
    if (!abandon.getAsBoolean()) {
      return false;
    }
    if (abandonedCalls++ == 0) {
      blockedSinceNanos = System.nanoTime() - TIMEOUT_NANOS;
      blocked = true;
    }
    return true;
  }

  /// The thread of the last abandoned call executes the deferred ones.
  void onAbandonedReturn(@Nullable Throwable failure) {
    if (failure != null) {
      fail(failure);
    }
    for (var next = nextDeferred(); next != null; next = nextDeferred()) {
      try {
        next.execute();
      } catch (IOException | RuntimeException e) {
        fail(e);
      }
    }
  }

  /// On another thread, because the owner may call this disk.
  private void fail(Throwable cause) {
    watchdog
        .helpers()
        .execute(() ->
            owner.onDeferredFailure(
                new IOException("a deferred call in " + directory + " has failed", cause)));
  }

  private synchronized DiskAction.@Nullable Command nextDeferred() {
    DiskAction.Command next = abandonedCalls == 1 ? deferred.poll() : null;
    if (next == null && --abandonedCalls == 0) {
      blocked = false;
      notifyAll();
    }
    return next;
  }

  private synchronized void awaitUnblocked() {
    while (blocked) {
      try {
        wait();
      } catch (InterruptedException _) {
        // The call must not overtake the deferred ones.
      }
    }
  }

  @Override
  public DiskMonitor.Sample sample() {
    var sample = times.sample(blocked ? System.nanoTime() - blockedSinceNanos : 0);
    if (Math.max(sample.pendingNanos(), sample.pendingSyncNanos()) >= TIMEOUT_NANOS) {
      onStuckThreads.run();
    }
    return sample;
  }

  @Override
  public long cpuWaitNanos() {
    return KernelThread.current().cpuWaitNanos();
  }

  @Override
  public boolean isBlocked() {
    return blocked;
  }

  @Override
  public boolean isSlow() {
    return blocked || times.areWritesSlow();
  }

  @Override
  public void requireCachedReads(boolean required) {
    LoopThread loop = LoopThread.current();
    if (loop != null) {
      loop.requiresCachedReads = required;
    }
  }

  @Override
  public boolean runOrDetach(Executor executor, Runnable task, BooleanSupplier detach) {
    var done = new CompletableFuture<Boolean>();
    executor.execute(() -> {
      try {
        task.run();
      } finally {
        done.complete(true);
      }
    });
    while (!detach.getAsBoolean()) {
      if (GuardedCall.awaitTick(done)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean mayWait() {
    return LoopThread.current() == null;
  }

  @Override
  public void lock(Lock lock, Path path) throws IOException {
    while (!lock.tryLock()) {
      if (!mayWait()) {
        lockOnLoop(lock);
        return;
      }
      DiskAction.Command awaitRelease =
          () -> {
            lock.lock();
            lock.unlock();
          };
      callOnWorker(path, awaitRelease);
    }
  }

  /// A timeout must not block the directory, because the holder has further calls to make.
  private void lockOnLoop(Lock lock) throws DiskStalledException {
    long remainingNanos = blocked ? 0 : TIMEOUT_NANOS - times.oldestPendingNanos();
    try {
      if (lock.tryLock(remainingNanos, TimeUnit.NANOSECONDS)) {
        return;
      }
    } catch (InterruptedException _) {
      // An interrupt would close the files of the loop's next call.
    }
    throw new DiskStalledException(directory);
  }
}

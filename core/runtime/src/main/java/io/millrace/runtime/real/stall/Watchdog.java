package io.millrace.runtime.real.stall;

import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.real.kernel.TimeSlice;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Starts the threads of connection loops, and frees them from disk calls that hang. It counts its
/// own ticks instead of elapsed time, so a pause of the process is not taken for a hang. Ticks at
/// which a call needs only CPU time do not count.
public final class Watchdog implements AutoCloseable {
  static final long TICK_NANOS = 100_000_000L;
  static final long TIMEOUT_TICKS = DiskMonitor.TIMEOUT_NANOS / TICK_NANOS;
  private static final long IDLE_NANOS = 5_000_000_000L;

  private final List<LoopThread> loops = new CopyOnWriteArrayList<>();
  private final ExecutorService helpers =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          10,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().name("disk-call").daemon().factory(),
          (afterClose, _) -> afterClose.run());
  private final Thread thread =
      Thread.ofPlatform().name("disk-watchdog").daemon().unstarted(this::run);
  private final AtomicInteger delayedGuards = new AtomicInteger();
  private volatile boolean loopDelayed;
  private volatile long coarseNanos = System.nanoTime();
  private volatile boolean idle;
  private volatile boolean closed;

  public Watchdog() {
    thread.start();
  }

  /// @param mayBeVirtual false for a loop that waits in an NIO selector, which would need the JDK's
  ///   poller threads
  public void startLoop(
      String name, boolean mayBeVirtual, Supplier<TimeSlice> slices, Runnable work) {
    var loop = new LoopThread(name, slices, this);
    loops.add(loop);
    loop.start(work, mayBeVirtual && Continuations.areAvailable());
  }

  Executor helpers() {
    return helpers;
  }

  AtomicInteger delayedGuards() {
    return delayedGuards;
  }

  boolean isDelayingLoops() {
    return loopDelayed || delayedGuards.get() > 0;
  }

  /// The time of the last tick.
  long coarseNanos() {
    return coarseNanos;
  }

  /// A loop has begun a call.
  void wake() {
    if (idle) {
      idle = false;
      LockSupport.unpark(thread);
    }
  }

  private void run() {
    while (!closed) {
      coarseNanos = System.nanoTime();
      loops.forEach(LoopThread::onTick);
      loopDelayed = loops.stream().anyMatch(LoopThread::isDelayed);
      LockSupport.parkNanos(TICK_NANOS);
      idle = true;
      if (!closed && !loopDelayed && loops.stream().allMatch(LoopThread::isIdle)) {
        coarseNanos = System.nanoTime();
        LockSupport.parkNanos(IDLE_NANOS);
      }
      idle = false;
    }
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
    helpers.shutdown();
  }
}

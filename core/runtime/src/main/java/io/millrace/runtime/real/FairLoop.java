package io.millrace.runtime.real;

import io.millrace.runtime.LoopLoad;
import io.millrace.runtime.real.kernel.TimeSlice;
import io.millrace.runtime.real.stall.Watchdog;
import io.millrace.runtime.scheduling.LoopScheduler;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Netty's loop, made to look at its sockets often: between the rounds of its scheduler, and after
/// a millisecond of tasks. Netty's own runs tasks for a second.
final class FairLoop extends SingleThreadIoEventLoop {

  private static final long TASKS_MS = 1;

  private static final ThreadLocal<@Nullable FairLoop> CURRENT = new ThreadLocal<>();

  private final WakeUps wakeUps = new WakeUps(System::nanoTime);
  private final Runnable wakeUp = this::wakeForTasks;
  private final ArrayDeque<Runnable> afterPoll = new ArrayDeque<>();
  private volatile @Nullable LoopScheduler scheduler;
  private final SendBurst burst = new SendBurst(System::nanoTime);
  private final TimeSlice slice;
  private volatile @Nullable LoopStalls stalls;
  private final LoadMeter meter = new LoadMeter(System.nanoTime());
  private long turnStartNanos;
  private long socketNanos;

  private FairLoop(
      IoEventLoopGroup group, Executor threads, IoHandlerFactory handlers, TimeSlice slice) {
    super(
        group, threads, handlers, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), TASKS_MS);
    this.slice = slice;
  }

  /// Connection loops, which call disks.
  static MultiThreadIoEventLoopGroup group(int loops, Transport transport, Watchdog watchdog) {
    var started = new AtomicInteger();
    return supervised(
        loops, () -> "loop-1-" + started.incrementAndGet(), TimeSlice::prompt, transport, watchdog);
  }

  /// Its longer time slice lets a connection loop preempt it.
  static FairLoop service(String name, Transport transport, Watchdog watchdog) {
    return (FairLoop) supervised(1, () -> name, TimeSlice::usual, transport, watchdog).next();
  }

  private static MultiThreadIoEventLoopGroup supervised(
      int loops,
      Supplier<String> names,
      Supplier<TimeSlice> slices,
      Transport transport,
      Watchdog watchdog) {
    return group(
        loops,
        transport,
        slices,
        work ->
            watchdog.startLoop(
                names.get(),
                transport == Transport.EPOLL,
                slices,
                () -> FastThreadLocalThread.runWithFastThreadLocal(work)));
  }

  static MultiThreadIoEventLoopGroup controlGroup(Transport transport) {
    return group(
        1,
        transport,
        TimeSlice::prompt,
        work -> new DefaultThreadFactory("control", true).newThread(work).start());
  }

  private static MultiThreadIoEventLoopGroup group(
      int loops, Transport transport, Supplier<TimeSlice> slices, Executor starter) {
    return new MultiThreadIoEventLoopGroup(loops, starter, transport.handlers()) {
      @Override
      protected FairLoop newChild(Executor threads, IoHandlerFactory handlers, Object... unused) {
        return new FairLoop(this, threads, handlers, slices.get());
      }
    };
  }

  void attach(LoopScheduler attached) {
    scheduler = attached;
  }

  /// @param step must not throw
  void executeAfterPoll(Runnable step) {
    if (inEventLoop()) {
      afterPoll.add(step);
    } else {
      post(() -> afterPoll.add(step));
    }
  }

  LoopLoad load() {
    return meter.load();
  }

  double utilization() {
    return meter.utilization();
  }

  SendBurst burst() {
    return burst;
  }

  WakeUps wakeUps() {
    return wakeUps;
  }

  /// Null until its thread has started.
  @Nullable LoopStalls stalls() {
    return stalls;
  }

  /// As [#execute], but another loop of the group leaves the wake-up to its [WakeUps].
  void post(Runnable task) {
    FairLoop caller = CURRENT.get();
    if (caller == null || inEventLoop() || !caller.parent().equals(parent())) {
      execute(task);
    } else {
      lazyExecute(task);
      caller.wakeUps.add(wakeUp);
    }
  }

  private void wakeForTasks() {
    if (pendingTasks() > 0) {
      wakeup(false);
    }
  }

  @Override
  protected void run() {
    CURRENT.set(this);
    stalls = new LoopStalls(Thread.currentThread().getName());
    turnStartNanos = System.nanoTime();
    super.run();
  }

  /// Makes Netty call [#reportActiveIoTime]. Whether it suspends a loop depends on a field instead.
  @Override
  protected boolean isSuspensionSupported() {
    return true;
  }

  @Override
  protected void reportActiveIoTime(long nanos) {
    socketNanos = nanos;
  }

  @Override
  protected void afterRunningAllTasks() {
    super.afterRunningAllTasks();
    wakeUps.run();
  }

  @Override
  protected int runIo() {
    long nowNanos = System.nanoTime();
    Objects.requireNonNull(stalls).onTurn(turnStartNanos, nowNanos);
    meter.onTurn(turnStartNanos, nowNanos);
    socketNanos = 0;
    slice.maybeAsk();
    if (scheduler instanceof LoopScheduler attached) {
      attached.onPoll();
    }
    if (!afterPoll.isEmpty()) {
      execute(() -> {}); // With a task queued, the poll does not block.
    }
    burst.open();
    try {
      return super.runIo();
    } finally {
      turnStartNanos = System.nanoTime() - socketNanos;
      wakeUps.run();
      for (int steps = afterPoll.size(); steps > 0; steps--) {
        burst.send();
        afterPoll.remove().run();
        wakeUps.run();
      }
      burst.close();
    }
  }
}

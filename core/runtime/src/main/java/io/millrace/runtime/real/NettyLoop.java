package io.millrace.runtime.real;

import io.millrace.runtime.Delays;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.FaultHandler;
import io.millrace.runtime.LoopLoad;
import io.millrace.runtime.Timer;
import io.millrace.runtime.scheduling.LoopScheduler;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/// One of Netty's loops. Its timers are Netty's: a binary heap whose entries know their place, so
/// that thousands of parked fetches cost a few comparisons each, and a cancelled one leaves at
/// once.
final class NettyLoop implements EventLoop {

  private final FairLoop netty;
  private final String name;
  private final FaultHandler faults;
  private final LoopMemory memory;
  private final LoopScheduler scheduler =
      new LoopScheduler(this::executeAfterPoll, System::nanoTime);
  private final DirectSends sends = new DirectSends();

  NettyLoop(FairLoop netty, String name, FaultHandler faults, LoopMemory memory) {
    this.netty = netty;
    this.name = name;
    this.faults = faults;
    this.memory = memory;
    netty.attach(scheduler);
  }

  FairLoop netty() {
    return netty;
  }

  LoopMemory memory() {
    return memory;
  }

  DirectSends sends() {
    return sends;
  }

  /// After its thread has ended.
  void freeMemory() {
    memory.close();
    sends.close();
  }

  @Override
  public LoopScheduler scheduler() {
    return scheduler;
  }

  @Override
  public LoopLoad load() {
    return netty.load();
  }

  @Override
  public double utilization() {
    return netty.utilization();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public boolean inLoop() {
    return netty.inEventLoop();
  }

  @Override
  public void execute(Runnable step) {
    netty.post(() -> run(step));
  }

  @Override
  public void executeAfterPoll(Runnable step) {
    netty.executeAfterPoll(() -> run(step));
  }

  @Override
  public Timer schedule(long delayNanos, Runnable step) {
    ScheduledFuture<?> future =
        netty.schedule(
            () -> run(step), Math.clamp(delayNanos, 0, Delays.NEVER_NANOS), TimeUnit.NANOSECONDS);
    return () -> future.cancel(false);
  }

  private void run(Runnable step) {
    try {
      step.run();
    } catch (Throwable fault) {
      fault(fault);
    }
  }

  void fault(Throwable fault) {
    faults.onFault(name, fault);
  }
}

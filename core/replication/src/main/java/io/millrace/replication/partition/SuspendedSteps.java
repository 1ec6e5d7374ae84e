package io.millrace.replication.partition;

import io.millrace.runtime.DiskMonitor;
import org.jspecify.annotations.Nullable;

/// The steps of workers that have released the partition's guard during a disk call, so that no
/// loop waits for the disk. Meanwhile nothing else changes the log, and metadata is postponed.
///
/// An append keeps the log readable during its calls, so fetches and acknowledgements continue.
/// Once a call hangs, the partition refuses all requests. Used under the guard.
final class SuspendedSteps {
  private final Guard guard;
  private final Replica replica;
  private int suspended;
  private int stalled;
  private @Nullable Thread appender;

  SuspendedSteps(Replica replica) {
    this.guard = replica.guard();
    this.replica = replica;
  }

  boolean any() {
    return suspended > 0;
  }

  /// Whether the disk call of a suspended step hangs.
  boolean isStalled() {
    return stalled > 0;
  }

  /// Names the worker that appends from now on; null after the append, and for a loop.
  void appendOn(@Nullable Thread worker) {
    appender = worker;
  }

  /// Waits until no step is suspended. Called before a step reads or changes anything.
  ///
  /// @return false on a connection loop if a step hangs
  boolean awaitNone() {
    Effects waiting = guard.effects();
    while (suspended > 0 && (stalled == 0 || replica.disk().mayWait())) {
      try {
        guard.wait();
      } catch (InterruptedException _) {
        // An interrupt would close the files of the next step.
      }
    }
    guard.resume(waiting);
    return suspended == 0;
  }

  /// Lets the disk monitor suspend the current step.
  DiskMonitor.Guard current() {
    return new Step();
  }

  private final class Step implements DiskMonitor.Guard {
    private final Effects effects = guard.effects();
    private boolean hasStalled;

    @Override
    public Object monitor() {
      return guard;
    }

    @Override
    public boolean admitsReaders() {
      return Thread.currentThread().equals(appender);
    }

    @Override
    public void onSuspend() {
      suspended++;
    }

    @Override
    public void onStall() {
      hasStalled = true;
      stalled++;
      guard.notifyAll();
    }

    @Override
    public void onResume() {
      suspended--;
      guard.resume(effects);
      if (hasStalled) {
        stalled--;
        replica.host().afterStep(guard::afterDiskCall);
      }
      guard.notifyAll();
    }
  }
}

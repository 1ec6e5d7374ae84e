package io.millrace.replication.partition;

import io.millrace.runtime.DiskMonitor;
import org.jspecify.annotations.Nullable;

/// The steps of workers that have released the partition's guard during a disk call, so that no
/// loop waits for the disk. Meanwhile nothing else changes the log, and metadata is postponed.
///
/// An append keeps the log readable during its calls, so fetches and acknowledgements continue.
/// Once a call hangs, the partition refuses all requests. Used under the guard.
final class SuspendedSteps {
  private final Replica replica;
  private int suspended;
  private int stalled;
  private @Nullable Thread appender;

  SuspendedSteps(Replica replica) {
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

  /// Waits until no step is suspended. Called before a step begins.
  ///
  /// @param evenIfStalled false on a connection loop
  /// @return false if a step is still suspended
  boolean awaitNone(boolean evenIfStalled) {
    while (suspended > 0 && (evenIfStalled || stalled == 0)) {
      try {
        replica.wait();
      } catch (InterruptedException _) {
        // An interrupt would close the files of the next step.
      }
    }
    return suspended == 0;
  }

  /// Lets the disk monitor suspend the current step.
  DiskMonitor.Guard current(Partition partition) {
    return new Step(partition);
  }

  private final class Step implements DiskMonitor.Guard {
    private final Partition partition;
    private final Effects effects = replica.effects();
    private boolean hasStalled;

    Step(Partition partition) {
      this.partition = partition;
    }

    @Override
    public Object monitor() {
      return replica;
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
      replica.notifyAll();
    }

    @Override
    public void onResume() {
      suspended--;
      replica.resume(effects);
      if (hasStalled) {
        stalled--;
        replica.host().afterStep(partition::afterDiskCall);
      }
      replica.notifyAll();
    }
  }
}

package io.millrace.replication.partition;

import io.millrace.runtime.DiskMonitor;

/// A worker's step that releases the partition's guard during a disk call, so that no loop waits
/// for the disk. Meanwhile nothing else changes the log, and metadata is postponed.
///
/// An append keeps the log readable during its calls, so fetches and acknowledgements continue.
/// Once a call hangs, the partition refuses all requests.
final class SuspendedStep implements DiskMonitor.Guard {
  private final Partition partition;
  private final Replica replica;
  private final Effects effects;
  private boolean stalled;

  SuspendedStep(Partition partition, Replica replica) {
    this.partition = partition;
    this.replica = replica;
    this.effects = replica.effects;
  }

  /// Waits until no step is suspended. Under the guard, before a step begins.
  ///
  /// @param evenIfStalled false on a connection loop
  /// @return false if a step is still suspended
  static boolean awaitNone(Replica replica, boolean evenIfStalled) {
    while (replica.suspendedSteps > 0 && (evenIfStalled || replica.stalledSteps == 0)) {
      try {
        replica.wait();
      } catch (InterruptedException _) {
        // An interrupt would close the files of the next step.
      }
    }
    return replica.suspendedSteps == 0;
  }

  @Override
  public Object monitor() {
    return replica;
  }

  @Override
  public boolean admitsReaders() {
    return Thread.currentThread().equals(replica.appender);
  }

  @Override
  public void onSuspend() {
    replica.suspendedSteps++;
  }

  @Override
  public void onStall() {
    stalled = true;
    replica.stalledSteps++;
    replica.notifyAll();
  }

  @Override
  public void onResume() {
    replica.suspendedSteps--;
    replica.effects = effects;
    if (stalled) {
      replica.stalledSteps--;
      replica.host.afterStep(partition::afterDiskCall);
    }
    replica.notifyAll();
  }
}

package io.millrace.simulation.cluster;

/// All disks of a cluster returned to their state at `backupNanos`.
public record DiskRestore(long backupNanos, long restoreNanos) {
  public boolean undoes(long nanos) {
    return backupNanos < nanos && nanos < restoreNanos;
  }
}

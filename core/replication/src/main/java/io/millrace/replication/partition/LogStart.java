package io.millrace.replication.partition;

import io.millrace.log.PartitionLog;

/// Tracks how far a replica's log start offset is stored, and known to readers. Under the guard.
final class LogStart {

  private final Replica replica;
  private long stored;
  private long signalled;

  LogStart(Replica replica, long loaded) {
    this.replica = replica;
    this.stored = loaded;
    this.signalled = loaded;
  }

  /// The log start offset after a crash: the stored one, or the base offset of the first segment.
  /// With remote segments, the local files do not show it.
  long durable() {
    PartitionLog log = replica.log();
    long start = log.logStartOffset();
    return stored >= start || log.config().tier().enabled()
        ? Math.min(start, stored)
        : Math.min(start, Math.max(stored, log.firstSegmentOffset()));
  }

  boolean isDurable() {
    return durable() == replica.offsets().start();
  }

  /// @param start may be older than the current log start offset
  void onStored(long start) {
    stored = Math.max(stored, start);
    replica.markProgress();
  }

  /// The stored offset no longer applies: the log has another directory, or a lower start.
  void forgetStored() {
    stored = 0;
  }

  /// Readers at the end of the log are not read again until they are notified.
  void signalIfMoved() {
    long start = replica.offsets().start();
    if (start != signalled && replica.isUsable()) {
      signalled = start;
      replica.markProgress();
    }
  }
}

package io.millrace.cli.records;

/// Counts the records of all workers of `consume --share-group` against its limit. Thread-safe.
final class JobTally {
  private final long limit;
  private long taken;
  private int running;
  private long lastEndNs = System.nanoTime();

  JobTally(long limit) {
    this.limit = limit;
  }

  /// Returns how many of these records the caller may handle. If any, it calls [#finish] later.
  synchronized int take(int records) {
    int granted = (int) Math.min(records, left());
    taken += granted;
    running += granted > 0 ? 1 : 0;
    return granted;
  }

  synchronized void finish() {
    running--;
    lastEndNs = System.nanoTime();
  }

  synchronized long taken() {
    return taken;
  }

  synchronized long left() {
    return limit - taken;
  }

  /// For how long no worker has had a record.
  synchronized long idleNs() {
    return running > 0 ? 0 : System.nanoTime() - lastEndNs;
  }
}

package io.millrace.replication.waiting;

/// Is notified when a partition changes: its log start or end, its high watermark, or its leader.
@FunctionalInterface
public interface Watcher {

  /// The partition has changed. Called on any thread and under no guard; must be short.
  void signal();

  /// Whether an append that leaves the high watermark unchanged concerns this watcher. Read when
  /// the watcher is added.
  default boolean readsUncommitted() {
    return true;
  }
}

package io.millrace.replication.waiting;

/// Hears when a partition moves on: its log end, its high watermark, who leads it.
@FunctionalInterface
public interface Watcher {

  /// The partition has moved on. Any thread, under no guard; short.
  void signal();

  /// Whether it is told of the next move only, and then watches no more. A fetch session that knows
  /// a partition to be at its end wants no more; where nobody asks for that session any longer, it
  /// costs a busy partition one call in all.
  default boolean leavesWhenTold() {
    return true;
  }

  /// Whether an append that leaves the high watermark unchanged concerns this watcher. Constant.
  default boolean readsUncommitted() {
    return true;
  }
}

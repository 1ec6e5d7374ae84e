package io.millrace.replication.frame;

/// How soon a change of a slot needs a frame, in ascending order.
enum Urgency {
  /// A high watermark that no consumer waits for.
  LOW,

  /// On a busy loop it may wait for the next of the [FrameTicks].
  DEFERRABLE,

  IMMEDIATE;

  boolean isAtLeast(Urgency other) {
    return compareTo(other) >= 0;
  }
}

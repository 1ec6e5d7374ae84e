package io.millrace.log.hosted;

/// A temporary condition of an online log directory. Other replicas take over while it lasts.
public enum Impairment {
  /// A call does not return.
  STALLED,
  /// Free space is running out.
  FULL,
  /// It is full, and has rejected the append of a follower.
  EXHAUSTED,
  /// The controller has found it much slower than the directories of other brokers.
  SLOW
}

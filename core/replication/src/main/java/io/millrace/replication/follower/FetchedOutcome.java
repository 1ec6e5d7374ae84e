package io.millrace.replication.follower;

/// What became of a fetched partition.
public enum FetchedOutcome {
  TAKEN,
  /// It belongs to another epoch or another log end: forgotten.
  STALE,
  /// This log is empty and begins within the first batch: it is to begin with that batch
  /// ([CutPoint.Within]).
  SPANS_START,
  /// This replica must restart at the leader's log start offset.
  COPY_AGAIN,
  /// They are what the start has found corrupt here, and are to be written there
  /// ([CutPoint.Refill]).
  REFILLS,
  /// What the start has found corrupt is something else in the leader's log: this one is to be cut
  /// there ([CutPoint.Unlike]).
  UNLIKE,
  /// Not what a leader's log may hold: the fetch is to be repeated, later.
  REFUSED,
  /// The log directory is lost.
  FAILED
}

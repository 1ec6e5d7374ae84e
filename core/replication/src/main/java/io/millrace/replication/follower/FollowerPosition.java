package io.millrace.replication.follower;

import io.millrace.replication.limits.ReplicationThrottle;

/// Where a follower goes on fetching. Filled by
/// [io.millrace.replication.partition.Following#position], used again.
public final class FollowerPosition {

  /// Whether a fetch makes sense now.
  public enum Readiness {
    READY,
    /// The log is being cut, or the metadata of the epoch has not arrived: later.
    LATER,
    /// The position covers only the synced part of the log. It can be acknowledged, but not read
    /// from.
    SYNCING,
    /// This replica does not follow in that epoch (any more).
    GONE
  }

  public long fetchOffset;
  public long logStartOffset;

  /// Epoch of the last record, -1 when there is none.
  public int lastFetchedEpoch;

  /// Whether the replica is known to be in sync with its leader.
  public boolean inSync;

  /// Whether it is being rebuilt from an empty log, and the partition can commit without it.
  public boolean yields;

  /// The quotas that limit its fetches.
  public ReplicationThrottle throttle = ReplicationThrottle.NONE;

  /// Whether it asks for no records: see [ImpairedFetch].
  public boolean paused;

  /// For [io.millrace.replication.partition.Partition#watch].
  public long progress;
}

package io.millrace.log.history;

/// Which copy is compared with which. The first one named is the local copy, which may give way.
public enum Role {
  /// A replica, with its leader.
  FOLLOWER,
  /// A restarted replica that has been elected, with a follower.
  ELECTED,
  /// A corrupt range, with another replica's batches.
  REPAIR,
  /// The leader of a mirror, with its source.
  MIRROR,
  /// The segments in remote storage, with the leader's log.
  TIERING
}

package io.millrace.replication.state;

/// Whether a follower's broker reaches this one. Tracked only between regions.
public enum Reachability {
  REACHABLE,
  /// It has sent neither a heartbeat nor a fetch for seconds.
  UNREACHABLE,
  /// It was unreachable a moment ago.
  RECOVERING
}

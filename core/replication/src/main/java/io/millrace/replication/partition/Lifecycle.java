package io.millrace.replication.partition;

/// Whether a replica serves requests, and who may use its log. [ReplicaRole] is independent of it,
/// except that only an online replica leads.
///
/// ```
///  ONLINE      --a worker begins to truncate or restart the log-->   REWRITING
///  REWRITING   --the worker has finished-->                          ONLINE
///  ONLINE      --the broker shuts down-->                            STOPPED
///  REWRITING   --the broker shuts down-->                            STOPPED_REWRITING
///  any but DELETED   --the log directory fails-->                    OFFLINE
///  any         --the replica leaves this broker-->                   DELETED
/// ```
///
/// No transition leads back from STOPPED, OFFLINE or DELETED.
enum Lifecycle {
  ONLINE,
  REWRITING,
  /// The log stays in use until it is closed.
  STOPPED,
  STOPPED_REWRITING,
  OFFLINE,
  DELETED;

  /// Whether the replica never leads or follows again.
  boolean isStopped() {
    return this != ONLINE && this != REWRITING;
  }

  /// Whether the log's files are still there.
  boolean hasLog() {
    return this != OFFLINE && this != DELETED;
  }

  /// Whether a worker changes the log without the guard, so that nothing else may use it.
  boolean isRewriting() {
    return this == REWRITING || this == STOPPED_REWRITING;
  }

  Lifecycle afterRewrite() {
    return this == REWRITING ? ONLINE : this == STOPPED_REWRITING ? STOPPED : this;
  }

  Lifecycle toStopped() {
    return this == ONLINE ? STOPPED : this == REWRITING ? STOPPED_REWRITING : this;
  }

  Lifecycle toOffline() {
    return this == DELETED ? this : OFFLINE;
  }
}

package io.millrace.replication.partition;

/// Whether a replica serves requests, and who may use its log. [ReplicaRole] is independent of it,
/// except that only an online replica leads.
///
/// ```
///  Online      --a worker begins to truncate or restart the log-->   Rewriting
///  Rewriting   --the worker has finished-->                          Online
///  Online      --the broker shuts down-->                            Stopped
///  Rewriting   --the broker shuts down-->                            Stopped, still rewriting
///  any but Deleted   --the log directory fails-->                    Offline
///  any         --the replica leaves this broker-->                   Deleted
/// ```
///
/// No transition leads back from Stopped, Offline or Deleted.
sealed interface Lifecycle {

  /// Whether the replica never leads or follows again.
  default boolean isStopped() {
    return true;
  }

  /// Whether the log's files are still there.
  default boolean hasLog() {
    return true;
  }

  /// Whether a worker changes the log without the guard, so that nothing else may use it.
  default boolean isRewriting() {
    return false;
  }

  default Lifecycle afterRewrite() {
    return this;
  }

  default Lifecycle toStopped() {
    return isStopped() ? this : new Stopped(isRewriting());
  }

  default Lifecycle toOffline() {
    return new Offline();
  }

  default Lifecycle toDeleted() {
    return new Deleted();
  }

  record Online() implements Lifecycle {
    @Override
    public boolean isStopped() {
      return false;
    }

    Rewriting toRewriting() {
      return new Rewriting();
    }
  }

  record Rewriting() implements Lifecycle {
    @Override
    public boolean isStopped() {
      return false;
    }

    @Override
    public boolean isRewriting() {
      return true;
    }

    @Override
    public Lifecycle afterRewrite() {
      return new Online();
    }
  }

  /// The log stays in use until it is closed.
  record Stopped(boolean isRewriting) implements Lifecycle {
    @Override
    public Lifecycle afterRewrite() {
      return new Stopped(false);
    }
  }

  record Offline() implements Lifecycle {
    @Override
    public boolean hasLog() {
      return false;
    }
  }

  record Deleted() implements Lifecycle {
    @Override
    public boolean hasLog() {
      return false;
    }

    @Override
    public Lifecycle toOffline() {
      return this;
    }
  }
}

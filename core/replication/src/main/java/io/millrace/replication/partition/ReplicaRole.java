package io.millrace.replication.partition;

/// What this broker is to a partition. Used under the partition's guard.
sealed interface ReplicaRole permits LeaderReplica, FollowerReplica, ReplicaRole.None {

  /// The leader epoch that the role belongs to, -1 for none.
  int leaderEpoch();

  /// The role in words, for logs.
  String describe();

  /// An offset that the high watermark may have reached before this role began, or elsewhere. A
  /// restart or an election leaves this replica's own behind.
  long possibleHighWatermark();

  /// Neither leads nor follows: nobody leads, or the metadata has not spoken yet, or the replica is
  /// leaving.
  enum None implements ReplicaRole {
    NONE;

    @Override
    public int leaderEpoch() {
      return -1;
    }

    @Override
    public String describe() {
      return "idle";
    }

    @Override
    public long possibleHighWatermark() {
      return -1;
    }
  }
}

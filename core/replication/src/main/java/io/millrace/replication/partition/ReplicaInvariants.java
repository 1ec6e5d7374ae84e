package io.millrace.replication.partition;

import static io.millrace.runtime.Invariant.check;

/// The invariants of a replica. [#afterStep] runs at the end of every step, in production too. The
/// other methods check a change before it is made. They read only state that the guard protects.
/// The brokers' regions can change within a step, so [MinInSyncRacks] is not asserted here.
///
/// Offsets:
/// - O1: The high watermark does not exceed the log end offset.
/// - O2: The high watermark decreases only while the log is rewritten.
/// - O3: A leader commits only offsets that it and all in-sync followers have acknowledged, and
///   only while the ISR meets `min.insync.replicas`. Without `write.caching`, a replica
///   acknowledges only records that it has synced.
///
/// Epochs:
/// - E1: The role belongs to the leader epoch of the metadata, and a leader is the one it names.
/// - E2: The leader epochs of successive roles increase strictly, so a replica never both leads and
///   follows in one epoch.
/// - E3: A stopped replica has no role, and a log that is being rewritten has no leader. A leader
///   therefore never truncates.
///
/// Acknowledgements:
/// - A1: Only a leader has pending acknowledgements. They fail in the step in which it stops
///   leading, before their offsets can hold other records.
/// - A2: No acknowledgement is pending for an offset that is committed. Each one leaves the queue
///   before it completes, so it completes once.
final class ReplicaInvariants {

  private ReplicaInvariants() {}

  static void afterStep(Replica replica) {
    if (replica.suspended().any()) {
      // That step may have made half of its changes. Its own end checks the result.
      return;
    }
    if (replica.isUsable()) {
      long end = replica.offsets().end();
      check(replica.highWatermark() <= end, "O1: the high watermark is above the log end");
    }
    ReplicaRole role = replica.role();
    if (role != ReplicaRole.None.NONE) {
      check(role.leaderEpoch() == replica.state().leaderEpoch(), "E1: a role of another epoch");
      check(
          replica.isLeading() == (replica.state().leader() == replica.brokerId()),
          "E1: the metadata names another leader");
      check(!replica.isStopped(), "E3: a stopped replica has a role");
    }
    if (replica.isLeading()) {
      check(!replica.lifecycle().isRewriting(), "E3: a leader's log is rewritten");
      check(
          !replica.acks().hasCommitted(replica.highWatermark()),
          "A2: a committed offset is not acknowledged");
    } else {
      check(replica.acks().size() == 0, "A1: a pending acknowledgement without a leader");
    }
  }

  static void beforeRaise(Replica replica, long highWatermark) {
    check(highWatermark <= replica.offsets().end(), "O1: a commit beyond the log end");
    if (replica.role() instanceof LeaderReplica leader) {
      beforeCommit(replica, leader, highWatermark);
    }
  }

  private static void beforeCommit(Replica replica, LeaderReplica leader, long offset) {
    check(
        replica.state().isr().length >= replica.effectiveMinInSyncReplicas(),
        "O3: a commit with too few in-sync replicas");
    check(offset <= replica.acknowledgedEnd(), "O3: a commit that the leader lacks");
    for (FollowerProgress follower : leader.followers()) {
      check(
          offset <= follower.logEndOffset() || !replica.state().isInSync(follower.brokerId()),
          "O3: a commit that an in-sync follower lacks");
    }
  }

  static void beforeLower(Replica replica) {
    check(replica.lifecycle().isRewriting(), "O2: the high watermark decreases without a rewrite");
  }

  static void beforeRole(Replica replica, ReplicaRole next, int lastRoleEpoch) {
    check(
        next.leaderEpoch() > lastRoleEpoch,
        "E2: %s had a role in epoch %s, and becomes %s in epoch %s",
        replica,
        lastRoleEpoch,
        next.describe(),
        next.leaderEpoch());
  }
}

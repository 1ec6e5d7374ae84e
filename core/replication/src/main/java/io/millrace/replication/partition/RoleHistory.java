package io.millrace.replication.partition;

import io.millrace.replication.policy.GuardedReplica.Resignation;
import io.millrace.replication.state.LeaderState;
import org.jspecify.annotations.Nullable;

/// The facts about a replica's elections and roles that outlive a [ReplicaRole]. Under the guard.
final class RoleHistory {

  /// Clients ask for metadata more often, or when they are told that it is old.
  private static final long REMEMBERED_AS_LEADER_NANOS = 30_000_000_000L;

  private final Replica replica;

  /// Of the last role that was not [ReplicaRole.None].
  private int roleEpoch = Integer.MIN_VALUE;

  /// The first leader epoch of the current, uninterrupted leadership.
  private int leadingSinceEpoch;

  private boolean hasLed;
  private long ledUntilNanos;
  private @Nullable Resignation resignation;
  private int laggedInEpoch = -1;
  private int uncleanEpoch = -1;

  /// The newest metadata that arrived while the replica was busy.
  private @Nullable LeaderState postponed;

  RoleHistory(Replica replica) {
    this.replica = replica;
  }

  void beforeChange(ReplicaRole next) {
    if (next != ReplicaRole.None.NONE) {
      ReplicaInvariants.beforeRole(replica, next, roleEpoch);
      roleEpoch = next.leaderEpoch();
      resignation = null;
    }
    if (replica.isLeading() && !(next instanceof LeaderReplica)) {
      hasLed = true;
      ledUntilNanos = replica.host().nanos();
    }
    if (!replica.isLeading() && next instanceof LeaderReplica) {
      leadingSinceEpoch = next.leaderEpoch();
    }
  }

  void postpone(LeaderState next) {
    if (postponed == null || postponed.partitionEpoch() <= next.partitionEpoch()) {
      postponed = next;
    }
  }

  @Nullable LeaderState takePostponed() {
    LeaderState next = postponed;
    postponed = null;
    return next;
  }

  void onResignation(long invalidFrom) {
    resignation = new Resignation(replica.state().leaderEpoch(), invalidFrom);
  }

  @Nullable Resignation resignation() {
    return resignation;
  }

  boolean hasResigned() {
    return resignation != null && resignation.leaderEpoch() == replica.state().leaderEpoch();
  }

  /// Whether this replica has led without interruption since that epoch. A leader never truncates.
  boolean hasLedSince(int leaderEpoch) {
    return replica.isLeading() && leadingSinceEpoch <= leaderEpoch;
  }

  boolean maySoonLead() {
    return replica.role() instanceof FollowerReplica
        && replica.state().isInSync(replica.brokerId())
        && !(hasLed && replica.host().nanos() - ledUntilNanos < REMEMBERED_AS_LEADER_NANOS);
  }

  boolean maySoonLeadAgain() {
    return hasLed
        && replica.host().nanos() - ledUntilNanos < Partition.REELECTION_NANOS
        && replica.state().leader() < 0
        && !replica.host().isShuttingDown();
  }

  /// The last partition epoch in which this leader proposed to remove a lagging follower.
  int laggedInEpoch() {
    return laggedInEpoch;
  }

  void onFollowerLag() {
    laggedInEpoch = replica.state().partitionEpoch();
  }

  /// The last leader epoch that is known to have begun with a deliberate unclean election.
  int uncleanEpoch() {
    return uncleanEpoch;
  }

  void onUncleanElection() {
    uncleanEpoch = replica.state().leaderEpoch();
  }
}

package io.millrace.replication.partition;

import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Applies metadata and settings to a replica, which then leads, follows or stops.
final class RoleTransitions {

  private final Partition partition;
  private final Replica replica;

  /// The newest metadata that arrived while the replica was busy. Under the guard.
  private @Nullable LeaderState postponed;

  RoleTransitions(Partition partition, Replica replica) {
    this.partition = partition;
    this.replica = replica;
  }

  /// Called in the order of the metadata records.
  void apply(LeaderState next, TopicSettings settings) {
    synchronized (replica) {
      replica.configure(settings);
    }
    apply(next);
  }

  /// Ignores postponed metadata that a later record has replaced.
  void apply(LeaderState next) {
    Effects effects;
    synchronized (replica) {
      if (next.partitionEpoch() < replica.state().partitionEpoch()) {
        return;
      }
      effects = replica.begin();
      if (replica.isBusy()) {
        postpone(next);
      } else {
        takeOver(next, effects);
      }
      effects.end(replica);
    }
    effects.run(partition, replica);
  }

  private void postpone(LeaderState next) {
    if (postponed == null || postponed.partitionEpoch() <= next.partitionEpoch()) {
      postponed = next;
    }
    if (next.leader() != replica.brokerId()) {
      replica.failAcks(Errors.NOT_LEADER_OR_FOLLOWER);
    }
  }

  /// Under the guard.
  @Nullable LeaderState takePostponed() {
    LeaderState next = postponed;
    postponed = null;
    return next;
  }

  /// A slow disk call has returned.
  void resume() {
    LeaderState next;
    synchronized (replica) {
      replica.markProgress();
      next = takePostponed();
    }
    replica.watchers().signal();
    if (next != null) {
      apply(next);
    }
  }

  private void takeOver(LeaderState next, Effects effects) {
    LeaderState previous = replica.state();
    replica.onState(next);
    if (!replica.isStopped()) {
      partition.comparison().onState(previous);
      replica.become(nextRole(previous), reason(previous, next));
    }
    replica.advance(effects);
    if (!replica.isLeading()) {
      replica.failAcks(Errors.NOT_LEADER_OR_FOLLOWER);
    } else {
      tickPolicy();
      syncAndRepair(effects);
    }
  }

  private void tickPolicy() {
    if (!replica.suspended().any()) {
      replica.policy().onLeaderTick(replica.view());
    }
  }

  /// A new leader's log may have a tail that is not synced, or damage that its load has found.
  private void syncAndRepair(Effects effects) {
    if (replica.acknowledgedEnd() < replica.log().logEndOffset()) {
      // From before a restart, or from when the topic did not ask for fsync: nothing else might
      // sync it, and it is committed only then.
      effects.flush();
    }
    if (!replica.log().damage().isEmpty()) {
      effects.repair(replica.log().corruption());
    }
  }

  private static String reason(LeaderState previous, LeaderState next) {
    if (previous == LeaderState.UNKNOWN) {
      return "as the replica starts";
    }
    return next.leader() < 0 ? "no replica can lead" : "broker " + next.leader() + " is elected";
  }

  private ReplicaRole nextRole(LeaderState previous) {
    LeaderState next = replica.state();
    if (next.leader() == replica.brokerId()) {
      // Follower offsets of an earlier epoch do not count: another leader may have been between.
      boolean sameEpoch = previous.leaderEpoch() == next.leaderEpoch();
      LeaderReplica same = sameEpoch ? replica.leader() : null;
      if (partition.comparison().delaysLeader()) {
        replica.host().compareLogs(partition);
        return ReplicaRole.None.NONE;
      }
      if (replica.hasResigned()
          || (!replica.isLeading() && replica.policy().remote().delaysLeader(replica.view()))) {
        return ReplicaRole.None.NONE;
      }
      LeaderReplica leader = same != null ? same : new LeaderReplica(replica, replica.host());
      leader.onState(same == null);
      return leader;
    }
    if (next.leader() < 0) {
      return ReplicaRole.None.NONE;
    }
    FollowerReplica same = replica.follower(next.leaderEpoch());
    if (same != null) {
      return same;
    }
    // Drop leader epochs that have no records. The next leader does not know such an epoch and
    // would order a truncation that removes nothing, for thousands of partitions at once.
    replica.log().epochs().truncateFromEnd(replica.log().logEndOffset());
    return new FollowerReplica(replica);
  }

  void configure(TopicSettings settings) {
    Effects effects;
    synchronized (replica) {
      effects = replica.begin();
      replica.failForbiddenAcks();
      replica.configure(settings);
      replica.log().updateConfig(settings.log());
      replica.markProgress();
      replica.advance(effects);
      effects.end(replica);
    }
    effects.run(partition, replica);
  }

  /// Lets a leader reconsider its ISR.
  ///
  /// @param periodic whether time has passed; otherwise brokers have come or gone
  void checkFollowers(boolean periodic) {
    Effects effects;
    synchronized (replica) {
      LeaderReplica leader = replica.leader();
      if (leader == null) {
        return;
      }
      effects = replica.begin();
      replica.advance(effects);
      leader.onTick();
      tickPolicy();
      if (!periodic && replica.state().isr().length < replica.state().replicas().length) {
        // A follower that could not join may do so now, so its parked fetch reads again.
        replica.markProgress();
      }
      if (periodic && leader.pending() != null) {
        effects.repeatProposal();
      }
      effects.end(replica);
    }
    effects.run(partition, replica);
  }

  /// Ends the role for good, and fails the pending acknowledgements with `error`.
  void stop(UnaryOperator<Lifecycle> transition, Errors error, String reason) {
    Effects effects;
    synchronized (replica) {
      effects = replica.begin();
      replica.stop(transition.apply(replica.lifecycle()));
      partition.comparison().onStop();
      replica.become(ReplicaRole.None.NONE, reason);
      replica.failAcks(error);
      effects.end(replica);
    }
    effects.run(partition, replica);
  }
}

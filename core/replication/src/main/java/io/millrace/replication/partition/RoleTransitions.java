package io.millrace.replication.partition;

import io.millrace.replication.state.IsrProposal;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Applies metadata and settings to a replica, which then leads, follows or stops. Any thread.
public final class RoleTransitions {

  private final Guard guard;
  private final Replica replica;

  RoleTransitions(Replica replica) {
    this.guard = replica.guard();
    this.replica = replica;
  }

  /// Applies a metadata record. Called in the order of records.
  public void apply(LeaderState next, TopicSettings settings) {
    guard.run(effects -> {
      replica.configure(settings);
      onState(next, effects);
    });
  }

  /// Applies postponed metadata, unless a later record has replaced it.
  void apply(LeaderState next) {
    guard.run(effects -> onState(next, effects));
  }

  private void onState(LeaderState next, Effects effects) {
    if (next.partitionEpoch() < replica.state().partitionEpoch()) {
      return;
    }
    if (replica.isBusy()) {
      postpone(next);
    } else {
      takeOver(next, effects);
    }
  }

  private void postpone(LeaderState next) {
    replica.roles().postpone(next);
    if (next.leader() != replica.brokerId()) {
      replica.failAcks(Errors.NOT_LEADER_OR_FOLLOWER);
    }
  }

  private void takeOver(LeaderState next, Effects effects) {
    LeaderState previous = replica.state();
    replica.onState(next);
    if (!replica.isStopped()) {
      replica.comparison().onState(previous);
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
      // From before a restart, or from when the topic had write caching: nothing else might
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
      if (replica.comparison().delaysLeader()) {
        replica.host().compareLogs(replica.partition());
        return ReplicaRole.None.NONE;
      }
      if (replica.roles().hasResigned()
          || (!replica.isLeading() && replica.policy().remote().delaysLeader(replica.view()))) {
        return ReplicaRole.None.NONE;
      }
      LeaderReplica leader = same != null ? same : newLeader();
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

  private LeaderReplica newLeader() {
    return replica.history().copiesUpstream()
        ? new MirrorLeader(replica)
        : new LeaderReplica(replica);
  }

  /// Applies new topic settings, including the policy.
  public void configure(TopicSettings settings) {
    guard.run(effects -> {
      replica.failForbiddenAcks();
      replica.configure(settings);
      replica.log().updateConfig(settings.log());
      if (replica.acknowledgedEnd() < replica.log().logEndOffset()) {
        // Turning write caching off covers the earlier writes too.
        effects.flush();
      }
      replica.markProgress();
      replica.advance(effects);
    });
  }

  /// Lets a leader check its followers, and repeat its pending ISR change.
  ///
  /// @return false if it needs no more ticks until it calls [ReplicaHost#requestTick]
  public boolean onTick() {
    return guard.update(effects -> {
      checkFollowers(true, effects);
      return guard.keepTicking();
    });
  }

  /// Brokers have come or gone, so a leader checks its followers.
  public void onBrokers() {
    guard.run(effects -> checkFollowers(false, effects));
  }

  /// Lets a leader reconsider its ISR.
  ///
  /// @param periodic whether time has passed; otherwise brokers have come or gone
  private void checkFollowers(boolean periodic, Effects effects) {
    LeaderReplica leader = replica.leader();
    if (leader == null) {
      return;
    }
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
  }

  /// What the controller is told by this leader now, null when there is nothing to say. From now on
  /// it stays as it is until the metadata shows it, or something else.
  public @Nullable IsrProposal proposal() {
    return guard.<@Nullable IsrProposal>update(
        _ -> replica.leader() instanceof LeaderReplica leader ? leader.ask() : null);
  }

  /// The controller did not apply this proposal and never will.
  public void onRejected(IsrProposal proposal) {
    guard.run(_ -> {
      LeaderReplica leader = replica.leader();
      if (leader != null) {
        leader.onRejected(proposal);
      }
    });
  }

  /// The partition leaves this broker, for good.
  public void retire() {
    stop(_ -> Lifecycle.DELETED, Errors.NOT_LEADER_OR_FOLLOWER, "it leaves this broker");
  }

  /// The log directory is gone.
  public void takeOffline() {
    stop(Lifecycle::toOffline, Errors.KAFKA_STORAGE_ERROR, "its log directory is offline");
  }

  /// The broker shuts down. Requests are refused, and the log stays in use until it is closed.
  public void stopServing() {
    stop(Lifecycle::toStopped, Errors.NOT_LEADER_OR_FOLLOWER, "the broker stops");
  }

  /// Ends the role for good, and fails the pending acknowledgements with `error`.
  private void stop(UnaryOperator<Lifecycle> transition, Errors error, String reason) {
    guard.run(_ -> {
      replica.stop(transition.apply(replica.lifecycle()));
      replica.comparison().onStop();
      replica.become(ReplicaRole.None.NONE, reason);
      replica.failAcks(error);
    });
  }
}

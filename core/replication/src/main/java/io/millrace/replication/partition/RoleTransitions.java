package io.millrace.replication.partition;

import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.TopicSettings;
import org.apache.kafka.common.protocol.Errors;

/// How a replica follows the metadata: it leads, follows or stops, by the topic's settings.
/// [Replica#become] changes the role.
final class RoleTransitions {

  private final Partition partition;
  private final Replica replica;
  private final Following following;

  RoleTransitions(Partition partition, Replica replica, Following following) {
    this.partition = partition;
    this.replica = replica;
    this.following = following;
  }

  /// Takes over what a metadata record says. Called in the order of records.
  void apply(LeaderState next, TopicSettings settings) {
    synchronized (replica) {
      take(settings);
    }
    apply(next);
  }

  /// Under the guard.
  private void take(TopicSettings settings) {
    replica.linked = settings.linked();
    replica.uncleanElection = settings.uncleanElection();
    replica.linkLimits.configure(settings.constraints());
    replica.minInSyncReplicas(settings.minInSyncReplicas());
    replica.racks.configure(settings.minInSyncRacks());
    replica.throttledAsLeader = settings.throttledLeaders().includes(replica.id.partition());
    replica.throttledAsFollower = settings.throttledFollowers().includes(replica.id.partition());
    replica.reassignmentThrottles = settings.reassignmentThrottles();
  }

  /// As far as it is news: metadata that was kept back may have been overtaken.
  void apply(LeaderState next) {
    Effects effects;
    synchronized (replica) {
      if (next.partitionEpoch() < replica.state.partitionEpoch()) {
        return;
      }
      effects = replica.begin();
      if (!following.postpones(next)) {
        takeOver(next, effects);
      } else if (next.leader() != replica.brokerId) {
        effects.fail(replica.acks.takeAll(), Errors.NOT_LEADER_OR_FOLLOWER);
      }
      effects.end(replica);
    }
    effects.run(partition, replica);
  }

  private void takeOver(LeaderState next, Effects effects) {
    LeaderState previous = replica.state;
    replica.state = next;
    replica.log.usage().markActive();
    if (previous.leader() == replica.brokerId && next.leader() == replica.brokerId) {
      replica.traffic.onState(previous, next);
    }
    replica.progress++;
    if (!replica.stopped) {
      partition.comparison().onState(previous);
      replica.become(nextRole(previous), reason(previous, next), effects);
    }
    replica.advance(effects);
    if (!replica.isLeading()) {
      effects.fail(replica.acks.takeAll(), Errors.NOT_LEADER_OR_FOLLOWER);
    } else {
      endMirroredTransactions();
      serveWhatIsThere(effects);
    }
  }

  /// Repeated on each tick, because a full disk can refuse the markers.
  private void endMirroredTransactions() {
    if (replica.suspendedSteps == 0
        && replica.isPromoted()
        && replica.log.producers().firstUnstableOffset() >= 0) {
      new PromotedProducers(replica).endMirroredTransactions();
    }
  }

  /// The log may have a tail that is not synced, or damage that its start has found.
  private void serveWhatIsThere(Effects effects) {
    if (replica.acknowledgedEnd() < replica.log.logEndOffset()) {
      // From before a restart, or from when the topic did not ask for fsync: nothing else might
      // sync it, and it is committed only then.
      effects.flush();
    }
    if (!replica.log.damage().isEmpty()) {
      effects.repair(replica.log.corruption());
    }
  }

  private static String reason(LeaderState previous, LeaderState next) {
    if (previous == LeaderState.UNKNOWN) {
      return "as the replica starts";
    }
    return next.leader() < 0 ? "no replica can lead" : "broker " + next.leader() + " is elected";
  }

  private ReplicaRole nextRole(LeaderState previous) {
    LeaderState next = replica.state;
    if (next.leader() == replica.brokerId) {
      // What followers had in an earlier epoch says nothing: another leader may have been between.
      boolean sameEpoch = previous.leaderEpoch() == next.leaderEpoch();
      LeaderReplica same = sameEpoch ? replica.leader() : null;
      if (partition.comparison().delaysLeader()) {
        replica.host.compareLogs(partition);
        return ReplicaRole.None.NONE;
      }
      if (replica.hasResigned() || (!replica.isLeading() && partition.tier().mustCheck())) {
        return ReplicaRole.None.NONE;
      }
      partition.tier().cancelDiscard();
      LeaderReplica leader = same != null ? same : new LeaderReplica(replica, replica.host);
      leader.onState(same == null);
      return leader;
    }
    if (next.leader() < 0) {
      return ReplicaRole.None.NONE;
    }
    partition.tier().cancelDiscard();
    FollowerReplica same = replica.follower(next.leaderEpoch());
    if (same != null) {
      return same;
    }
    // Drop leader epochs that have no records. The next leader does not know such an epoch and
    // would order a truncation that removes nothing, for thousands of partitions at once.
    replica.log.epochs().truncateFromEnd(replica.log.logEndOffset());
    return new FollowerReplica(replica);
  }

  /// Takes new topic settings over.
  void configure(TopicSettings settings) {
    Effects effects;
    synchronized (replica) {
      effects = replica.begin();
      replica.linkLimits.failAcksWithoutLease(effects);
      take(settings);
      replica.log.updateConfig(settings.log());
      replica.progress++;
      replica.advance(effects);
      effects.end(replica);
    }
    effects.run(partition, replica);
  }

  /// @param again whether time has passed; else brokers have come or gone
  void lookAfterFollowers(boolean again) {
    Effects effects;
    synchronized (replica) {
      LeaderReplica leader = replica.leader();
      if (leader == null) {
        return;
      }
      effects = replica.begin();
      replica.advance(effects);
      leader.onTick();
      endMirroredTransactions();
      if (!again && replica.state.isr().length < replica.state.replicas().length) {
        // Whoever might not join may do so now: its fetches are looked at again.
        replica.progress++;
      }
      if (again && leader.pending() != null) {
        effects.repeatProposal();
      }
      effects.end(replica);
    }
    effects.run(partition, replica);
  }

  /// Nobody is served any more.
  void stop(Errors error, String reason) {
    Effects effects;
    synchronized (replica) {
      effects = replica.begin();
      replica.progress++;
      replica.stopped = true;
      partition.comparison().onStop();
      replica.become(ReplicaRole.None.NONE, reason, effects);
      effects.fail(replica.acks.takeAll(), error);
      effects.end(replica);
    }
    effects.run(partition, replica);
  }
}

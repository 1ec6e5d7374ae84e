package io.millrace.replication.partition;

import io.millrace.log.PartitionLog;
import io.millrace.replication.frame.Fallback;
import io.millrace.replication.frame.FollowerSlot;
import io.millrace.replication.frame.Join;
import org.jspecify.annotations.Nullable;

/// This replica's slot in its leader's stream of frames. [io.millrace.replication.frame] states the
/// invariants.
///
/// Every step ends in [#onStepEnd], which publishes what the leader must learn, or closes the slot
/// if the replica needs ordinary Fetch.
public final class FollowerFrames {

  private final Guard guard;
  private final Replica replica;
  private @Nullable Membership current;

  /// The last log start offset that the current slot has asked to store.
  private long storingLogStart;

  /// A slot, and the state in which it has joined.
  private record Membership(
      FollowerSlot slot, FollowerReplica role, PartitionLog log, int truncations, boolean syncs) {}

  FollowerFrames(Replica replica) {
    this.guard = replica.guard();
    this.replica = replica;
  }

  /// Replaces the current slot, if any.
  ///
  /// @return the command for the leader; null if the replica needs ordinary Fetch
  public @Nullable Join join(int leaderEpoch, FollowerSlot slot) {
    return guard.<@Nullable Join>update(effects -> {
      FollowerReplica role = replica.follower(leaderEpoch);
      if (role == null || replica.disk().isSlow()) {
        return null;
      }
      PartitionLog log = replica.log();
      var joining = new Membership(slot, role, log, log.truncations(), replica.syncsBeforeAck());
      if (obstacle(joining) != Fallback.NONE) {
        return null;
      }
      close(Fallback.SUPERSEDED);
      current = joining;
      storingLogStart = -1;
      if (replica.acknowledgedEnd() < log.logEndOffset()) {
        effects.flush();
      }
      publish(joining);
      return new Join(
          replica.id().topicId(),
          replica.id().partition(),
          leaderEpoch,
          log.logEndOffset(),
          log.latestEpoch(),
          replica.acknowledgedEnd(),
          replica.logStart().durable(),
          joining.syncs);
    });
  }

  /// The fetcher has given the slot up.
  public void leave(FollowerSlot slot) {
    if (slot.fallback() != Fallback.NONE) {
      return;
    }
    guard.run(_ -> {
      if (current != null && current.slot == slot) {
        applyHighWatermark();
        current = null;
      }
    });
  }

  // All further methods run within a step.

  /// Takes the high watermark that the fetcher has deferred. A replica that is elected with too few
  /// others in sync could not find it again.
  void applyHighWatermark() {
    if (current instanceof Membership member && replica.isUsable() && isUnchanged(member)) {
      long deferred = member.slot.deferredHighWatermark();
      replica.raiseHighWatermark(Math.min(deferred, member.role.fetchOffset()));
    }
  }

  void onStepEnd() {
    Membership member = current;
    if (member == null) {
      return;
    }
    Fallback reason = obstacle(member);
    if (reason != Fallback.NONE) {
      close(reason);
    } else if (publish(member)) {
      guard.effects().wake(member.slot.wakeup());
    }
  }

  private Fallback obstacle(Membership member) {
    if (replica.role() != member.role) {
      return Fallback.ROLE_CHANGED;
    }
    if (!replica.state().isInSync(replica.brokerId())) {
      return Fallback.NOT_IN_SYNC;
    }
    if (replica.lifecycle().isRewriting()
        || !isUnchanged(member)
        || !member.log.damage().isEmpty()
        || replica.hosted().directory().isImpaired()
        || member.syncs != replica.syncsBeforeAck()
        || (!member.syncs && replica.acknowledgedEnd() < member.log.logEndOffset())) {
      return Fallback.STORAGE;
    }
    return replica.followerThrottle().applies() ? Fallback.THROTTLED : Fallback.NONE;
  }

  private boolean isUnchanged(Membership member) {
    return replica.role() == member.role
        && replica.log() == member.log
        && member.log.truncations() == member.truncations;
  }

  private boolean publish(Membership member) {
    long logStartOffset = replica.logStart().durable();
    if (logStartOffset != member.log.logStartOffset()
        && storingLogStart != member.log.logStartOffset()) {
      storingLogStart = member.log.logStartOffset();
      guard.effects().storeLogStart();
    }
    return member.slot.publish(
        member.syncs ? replica.acknowledgedEnd() : FollowerSlot.NOT_SYNCING,
        logStartOffset,
        replica.watchers().hasConsumers());
  }

  private void close(Fallback reason) {
    if (current instanceof Membership member) {
      applyHighWatermark();
      current = null;
      member.slot.close(reason);
      guard.effects().wake(member.slot.wakeup());
    }
  }
}

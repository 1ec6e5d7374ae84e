package io.millrace.replication.partition;

import io.millrace.log.LogOffsets;
import io.millrace.log.PartitionLog;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.hosted.HostedLog;
import io.millrace.replication.limits.ReplicationThrottle;
import io.millrace.replication.policy.GuardedReplica;
import io.millrace.replication.policy.HistoryRules;
import io.millrace.replication.policy.PartitionPolicy;
import io.millrace.replication.state.IsrProposal;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.RoleChange;
import io.millrace.replication.state.TopicSettings;
import io.millrace.replication.waiting.AckQueue;
import io.millrace.replication.waiting.Watchers;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.Invariant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// The state of a [Partition]. It is private, and changes only through the methods here, which keep
/// the [ReplicaInvariants]. Each method needs the [Guard], unless it says otherwise.
final class Replica {

  private final Guard guard = new Guard(this);
  private final Partition partition;
  private final TopicIdPartition id;
  private final int brokerId;
  private final ReplicaHost host;
  private final GuardedReplica view = new GuardedView(this);
  private final MinInSyncRacks racks;
  private final LogStart logStart;
  private final LeaderFrames leaderFrames = new LeaderFrames(this);
  private final FollowerFrames followerFrames = new FollowerFrames(this);
  private final LogComparison comparison = new LogComparison(this);
  private final RoleHistory roles = new RoleHistory(this);
  private final AckQueue acks = new AckQueue();
  private final Watchers watchers = new Watchers();
  private final Traffic traffic = new Traffic();
  private final SuspendedSteps suspended = new SuspendedSteps(this);

  private PartitionLog log;
  private LogOffsets offsets;
  private Lifecycle lifecycle = Lifecycle.ONLINE;
  private LeaderState state = LeaderState.UNKNOWN;
  private TopicSettings settings;
  private boolean throttledAsLeader;
  private boolean throttledAsFollower;
  private boolean rebuilding;

  private final AtomicLong progress = new AtomicLong();

  /// While the log changes its directory, nothing beyond this offset is acknowledged.
  private long heldAt = Long.MAX_VALUE;

  private ReplicaRole role = ReplicaRole.None.NONE;

  // Written under the guard, read by any thread.
  private volatile HostedLog hosted;
  private volatile boolean leading;
  private volatile long highWatermark;

  Replica(
      Partition partition,
      TopicIdPartition id,
      int brokerId,
      HostedLog hosted,
      long checkpointedHighWatermark,
      ReplicaHost host) {
    this.id = id;
    this.brokerId = brokerId;
    this.partition = partition;
    this.hosted = hosted;
    this.log = hosted.log();
    this.offsets = log.offsets();
    this.host = host;
    this.racks = new MinInSyncRacks(host);
    this.settings = new TopicSettings(log.config(), 1);
    this.logStart = new LogStart(this, log.logStartOffset());
    this.highWatermark =
        Math.max(log.localStartOffset(), Math.min(checkpointedHighWatermark, offsets.end()));
  }

  // Parts. The final ones may be taken without the guard.

  Guard guard() {
    return guard;
  }

  /// Identifies the replica to its host.
  Partition partition() {
    return partition;
  }

  HostedLog hosted() {
    return hosted;
  }

  DiskMonitor disk() {
    return hosted.directory().monitor();
  }

  LogComparison comparison() {
    return comparison;
  }

  RoleHistory roles() {
    return roles;
  }

  TopicIdPartition id() {
    return id;
  }

  int brokerId() {
    return brokerId;
  }

  ReplicaHost host() {
    return host;
  }

  /// The argument for the rules of the policy.
  GuardedReplica view() {
    return view;
  }

  LogStart logStart() {
    return logStart;
  }

  MinInSyncRacks racks() {
    return racks;
  }

  LeaderFrames leaderFrames() {
    return leaderFrames;
  }

  FollowerFrames followerFrames() {
    return followerFrames;
  }

  AckQueue acks() {
    return acks;
  }

  Watchers watchers() {
    return watchers;
  }

  Traffic traffic() {
    return traffic;
  }

  SuspendedSteps suspended() {
    return suspended;
  }

  PartitionLog log() {
    return log;
  }

  LogOffsets offsets() {
    return offsets;
  }

  /// Counts the changes that a parked fetch may wait for.
  long progress() {
    return progress.get();
  }

  /// Wakes the watchers after this step.
  void markProgress() {
    progress.incrementAndGet();
  }

  // Lifecycle.

  Lifecycle lifecycle() {
    return lifecycle;
  }

  boolean isStopped() {
    return lifecycle.isStopped();
  }

  /// Whether a worker changes the log without holding the guard.
  boolean isBusy() {
    return lifecycle.isRewriting() || suspended.any();
  }

  /// Whether the current step may use the log.
  boolean isUsable() {
    return (lifecycle == Lifecycle.ONLINE || lifecycle == Lifecycle.STOPPED) && !suspended.any();
  }

  void beginRewrite() {
    Invariant.check(lifecycle == Lifecycle.ONLINE, "only an online log is rewritten");
    lifecycle = Lifecycle.REWRITING;
  }

  void endRewrite() {
    lifecycle = lifecycle.afterRewrite();
    markProgress();
  }

  /// The caller ends the role in the same step.
  void stop(Lifecycle next) {
    Invariant.check(next.isStopped(), "a replica stops into a running state");
    lifecycle = next;
    markProgress();
  }

  // Metadata and settings.

  LeaderState state() {
    return state;
  }

  /// The caller adapts the role in the same step.
  void onState(LeaderState next) {
    if (state.leader() == brokerId && next.leader() == brokerId) {
      traffic.onState(state, next);
    }
    state = next;
    log.usage().markActive();
    markProgress();
  }

  void configure(TopicSettings next) {
    settings = next;
    racks.configure(next.minInSyncRacks());
    throttledAsLeader = next.throttledLeaders().includes(id.partition());
    throttledAsFollower = next.throttledFollowers().includes(id.partition());
    limitLog();
  }

  TopicSettings settings() {
    return settings;
  }

  PartitionPolicy policy() {
    return settings.policy();
  }

  HistoryRules history() {
    return settings.policy().history();
  }

  /// Passes the policy's limits for readers and compaction on to the log.
  private void limitLog() {
    HistoryRules history = history();
    if (history.isShared()) {
      log.epochs().pin(history.baseEpoch());
    }
    log.producers().holdFrom(history.stableLimit(view));
    view.updateCompactionLimit();
  }

  /// Continues with a copy of the log in another directory.
  void replaceLog(PartitionLog copy, HostedLog location) {
    hosted = location;
    log = copy;
    offsets = copy.offsets();
    limitLog();
    logStart.forgetStored();
    markProgress();
  }

  /// Whether compaction may have removed records, possibly under an earlier `cleanup.policy`.
  boolean mayBeCompacted() {
    return log.config().compact()
        || log.compactable().compactedBelow() > 0
        || history().wasCompacted();
  }

  /// Whether some acknowledgements wait for a sync.
  boolean syncsBeforeAck() {
    return log.awaitsSyncs();
  }

  /// `min.insync.replicas`, but never more than there are replicas.
  int effectiveMinInSyncReplicas() {
    return Math.max(1, Math.min(settings.minInSyncReplicas(), state.replicas().length));
  }

  boolean underMinInSync() {
    return state.isr().length < effectiveMinInSyncReplicas() || !racks.isMet(state);
  }

  /// Whether the ISR should take any replica that can catch up, even an impaired one.
  boolean needsReplicas() {
    return underMinInSync() || !racks.survivesFailure(state, state.isr());
  }

  List<Integer> others() {
    return state.others(brokerId);
  }

  /// Limits what this leader sends to a follower that is not in sync.
  ReplicationThrottle leaderThrottle(int follower) {
    return host.quotas().leaderThrottle(throttledAsLeader, reassignmentRate(follower));
  }

  /// Whether it has been out of sync since a fetch found its log empty.
  boolean isRebuilding() {
    rebuilding = !state.isInSync(brokerId) && (rebuilding || offsets().end() == offsets().start());
    return rebuilding;
  }

  /// Limits how fast this replica catches up.
  ReplicationThrottle followerThrottle() {
    return host.quotas().followerThrottle(throttledAsFollower, reassignmentRate(brokerId));
  }

  private @Nullable Long reassignmentRate(int broker) {
    return Replicas.contains(state.adding(), broker)
        ? settings.reassignmentThrottles().rate(id.partition(), broker)
        : null;
  }

  // Roles and epochs.

  ReplicaRole role() {
    return role;
  }

  /// The only place where the role changes.
  ///
  /// @param reason for the log
  void become(ReplicaRole next, String reason) {
    if (next == role) {
      return;
    }
    followerFrames.applyHighWatermark();
    roles.beforeChange(next);
    guard
        .effects()
        .changeRole(
            new RoleChange(
                id.topicPartition(),
                role.describe(),
                next.describe(),
                state.leaderEpoch(),
                offsets.end(),
                reason));
    role = next;
    leading = next instanceof LeaderReplica;
  }

  /// Any thread.
  boolean isLeading() {
    return leading;
  }

  /// Null if this replica does not lead, or its disk hangs.
  @Nullable LeaderReplica leader() {
    return !suspended.isStalled() && role instanceof LeaderReplica leader ? leader : null;
  }

  /// The leader's pending ISR change, if any.
  @Nullable IsrProposal proposal() {
    return role instanceof LeaderReplica leader ? leader.pending() : null;
  }

  /// Null unless this replica follows in that leader epoch, and is not [#isBusy].
  @Nullable FollowerReplica follower(int leaderEpoch) {
    return !isBusy()
            && role instanceof FollowerReplica follower
            && follower.leaderEpoch() == leaderEpoch
        ? follower
        : null;
  }

  EpochEnd endOfEpoch(int epoch) {
    return history().endOfEpoch(log.epochs(), epoch, offsets.end());
  }

  Errors leaderError() {
    if (lifecycle == Lifecycle.OFFLINE || suspended.isStalled()) {
      return Errors.KAFKA_STORAGE_ERROR;
    }
    return leading ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER;
  }

  /// Checks the leader epoch of a request (KIP-320): NONE, NOT_LEADER_OR_FOLLOWER,
  /// FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH or KAFKA_STORAGE_ERROR.
  ///
  /// @param currentLeaderEpoch -1 for none
  /// @param leaderOnly false when a follower will do (KIP-392)
  Errors checkEpoch(int currentLeaderEpoch, boolean leaderOnly) {
    if (currentLeaderEpoch >= 0) {
      if (currentLeaderEpoch < state.leaderEpoch()) {
        return Errors.FENCED_LEADER_EPOCH;
      }
      if (currentLeaderEpoch > state.leaderEpoch()) {
        return Errors.UNKNOWN_LEADER_EPOCH;
      }
    }
    return !leaderOnly && follower(state.leaderEpoch()) != null ? Errors.NONE : leaderError();
  }

  // Offsets and acknowledgements.

  /// Follows every append of a leader, or of an elected replica that completes its log.
  void onLeaderAppend(AppendOutcome.Appended appended) {
    Effects effects = guard.effects();
    effects.onAppend();
    if (appended.flushDue()) {
      effects.flush();
    }
    advance(effects);
  }

  /// Moves a leader's high watermark as far as it may go, and completes the acknowledgements.
  void advance(Effects effects) {
    LeaderReplica leader = leader();
    if (leader != null) {
      leader.advance();
      failForbiddenAcks();
      acks.takeReached(
          highWatermark, acks.hasAcksOne() ? acksOneEnd() : -1, effects.completedAcks());
      if (isReplaced()) {
        failAcks(Errors.NOT_LEADER_OR_FOLLOWER);
      }
    }
  }

  /// Whether this leader has learned of its successor from a peer, ahead of its own metadata.
  boolean isReplaced() {
    return host.isReplaced(id.topicPartition(), state.leaderEpoch());
  }

  /// Fails the pending acknowledgements if the policy permits none now.
  void failForbiddenAcks() {
    if (!policy().mayAcknowledge(view)) {
      failAcks(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    }
  }

  void failAcks(Errors error) {
    acks.takeAll(error, guard.effects().completedAcks());
  }

  /// Any thread.
  long highWatermark() {
    return highWatermark;
  }

  /// @return whether it moved
  boolean raiseHighWatermark(long to) {
    if (to <= highWatermark) {
      return false;
    }
    ReplicaInvariants.beforeRaise(this, to);
    highWatermark = to;
    markProgress();
    log.producers().onHighWatermark(to);
    return true;
  }

  /// The log is about to be truncated to that offset, or was.
  void lowerHighWatermark(long to) {
    ReplicaInvariants.beforeLower(this);
    highWatermark = Math.min(highWatermark, to);
    history().onTruncation(view);
    view.updateCompactionLimit();
    markProgress();
  }

  /// The last stable offset, up to which `read_committed` consumers read.
  long stableOffset() {
    long unstable = log.producers().firstUnstableOffset();
    return unstable >= 0 && unstable < highWatermark ? unstable : highWatermark;
  }

  /// The offset that this replica acknowledges: its synced end, unless the topic has write caching.
  long acknowledgedEnd() {
    return Math.min(heldAt, log.acknowledgedEnd());
  }

  /// The offset up to which `acks=1` writes are acknowledged.
  long acksOneEnd() {
    long end =
        Math.min(heldAt, log.config().flushesEachAppend() ? log.durableEnd() : offsets.end());
    return role instanceof LeaderReplica leader ? Math.min(end, leader.successorsEnd()) : end;
  }

  /// Acknowledges nothing beyond `offset` until [#releaseAcknowledgements].
  void holdAcknowledgements(long offset) {
    heldAt = offset;
  }

  void releaseAcknowledgements() {
    heldAt = Long.MAX_VALUE;
    markProgress();
  }

  @Override
  public String toString() {
    return id.topicPartition() + "@" + brokerId + " isr " + Arrays.toString(state.isr());
  }
}

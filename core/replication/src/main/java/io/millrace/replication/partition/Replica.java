package io.millrace.replication.partition;

import io.millrace.log.PartitionLog;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.replication.limits.ReplicationThrottle;
import io.millrace.replication.policy.GuardedReplica;
import io.millrace.replication.policy.GuardedReplica.Resignation;
import io.millrace.replication.policy.HistoryRules;
import io.millrace.replication.policy.PartitionPolicy;
import io.millrace.replication.state.IsrProposal;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.RoleChange;
import io.millrace.replication.state.TopicSettings;
import io.millrace.replication.waiting.AckQueue;
import io.millrace.replication.waiting.Watchers;
import io.millrace.runtime.Invariant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// The guard of a [Partition], and the state under it. The state is private, and changes only
/// through the methods here, which keep the [ReplicaInvariants]. Each method needs the monitor of
/// this object, unless it says otherwise.
final class Replica {

  /// Clients ask for metadata more often, or when they are told that it is old.
  private static final long REMEMBERED_AS_LEADER_NANOS = 30_000_000_000L;

  private final TopicIdPartition id;
  private final int brokerId;
  private final ReplicaHost host;
  private final GuardedReplica view;
  private final MinInSyncRacks racks;
  private final LeaderFrames leaderFrames;
  private final FollowerFrames followerFrames;
  private final AckQueue acks = new AckQueue();
  private final Watchers watchers = new Watchers();
  private final Traffic traffic = new Traffic();
  private final SuspendedSteps suspended = new SuspendedSteps(this);

  private PartitionLog log;
  private Lifecycle lifecycle = new Lifecycle.Online();
  private LeaderState state = LeaderState.UNKNOWN;
  private TopicSettings settings;
  private boolean throttledAsLeader;
  private boolean throttledAsFollower;

  private Effects effects = new Effects();

  /// The effects of a finished step, for the next one. Returned without the guard.
  private final AtomicReference<@Nullable Effects> spareEffects = new AtomicReference<>(effects);

  private final AtomicLong progress = new AtomicLong();

  /// The log start of which the watchers were last notified.
  private long signalledLogStart;

  private boolean ticking;

  /// The log start offset that survives a crash: from the load, or stored since.
  private long durableLogStart;

  /// While the log changes its directory, nothing beyond this offset is acknowledged.
  private long heldAt = Long.MAX_VALUE;

  private ReplicaRole role = ReplicaRole.None.NONE;

  /// Of the last role that was not [ReplicaRole.None].
  private int roleEpoch = Integer.MIN_VALUE;

  /// The first leader epoch of the current, uninterrupted leadership.
  private int leadingSinceEpoch;

  private boolean hasLed;
  private long ledUntilNanos;
  private @Nullable Resignation resignation;
  private int laggedInEpoch = -1;
  private int uncleanEpoch = -1;

  // Written under the guard, read by any thread.
  private volatile boolean leading;
  private volatile long highWatermark;

  Replica(
      Partition partition,
      TopicIdPartition id,
      int brokerId,
      PartitionLog log,
      long checkpointedHighWatermark,
      ReplicaHost host) {
    this.id = id;
    this.brokerId = brokerId;
    this.log = log;
    this.host = host;
    this.view = new GuardedView(partition, this);
    this.racks = new MinInSyncRacks(host);
    this.leaderFrames = new LeaderFrames(partition, this);
    this.followerFrames = new FollowerFrames(partition, this);
    this.settings = new TopicSettings(log.config(), 1);
    this.durableLogStart = log.logStartOffset();
    this.signalledLogStart = log.logStartOffset();
    this.highWatermark =
        Math.max(log.localStartOffset(), Math.min(checkpointedHighWatermark, log.logEndOffset()));
  }

  // Parts. The final ones may be taken without the guard.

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

  // Steps.

  /// Begins a step, which [Effects#end] ends.
  Effects begin() {
    Effects spare = spareEffects.getAcquire();
    if (spare == null) {
      spare = new Effects();
    } else {
      spareEffects.setRelease(null);
    }
    effects = spare;
    spare.begin(this);
    return spare;
  }

  /// Of the current step.
  Effects effects() {
    return effects;
  }

  /// A suspended step is the current one again.
  void resume(Effects ofStep) {
    effects = ofStep;
  }

  /// Takes back effects that have been run. Any thread.
  void reuse(Effects done) {
    spareEffects.setRelease(done);
  }

  /// Counts the changes that a parked fetch may wait for.
  long progress() {
    return progress.get();
  }

  /// Wakes the watchers after this step.
  void markProgress() {
    progress.incrementAndGet();
  }

  /// Whether the log start has moved since the watchers were last notified of it.
  boolean hasNewLogStart() {
    return isUsable() && log.logStartOffset() != signalledLogStart;
  }

  /// Readers at the end of the log are not read again until they are notified.
  void signalNewLogStart() {
    if (hasNewLogStart()) {
      signalledLogStart = log.logStartOffset();
      markProgress();
    }
  }

  /// Returns true if the host must be asked for a [Partition#onTick] now.
  boolean startTicking() {
    boolean starts = !ticking && leading;
    ticking |= starts;
    return starts;
  }

  /// Returns false if the replica needs no more ticks before its next step.
  boolean keepTicking() {
    ticking = role instanceof LeaderReplica leader && !leader.isIdle();
    return ticking;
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
    return lifecycle.hasLog() && !isBusy();
  }

  void beginRewrite() {
    Invariant.check(lifecycle instanceof Lifecycle.Online, "only an online log is rewritten");
    lifecycle = ((Lifecycle.Online) lifecycle).toRewriting();
  }

  void endRewrite() {
    lifecycle = lifecycle.afterRewrite();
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

  PartitionPolicy policy() {
    return settings.policy();
  }

  HistoryRules history() {
    return settings.policy().history();
  }

  /// See [HistoryRules#copiesUpstream].
  boolean copiesUpstream() {
    return history().copiesUpstream();
  }

  /// Passes the policy's limits for readers and compaction on to the log.
  private void limitLog() {
    HistoryRules history = history();
    if (history.isShared()) {
      log.epochs().pin(history.baseEpoch());
    }
    log.producers().holdFrom(history.stableLimit(view));
    log.compactable().limitTo(history.compactionLimit(view));
  }

  /// Continues with a copy of the log in another directory.
  void replaceLog(PartitionLog copy) {
    log = copy;
    limitLog();
    forgetStoredLogStart();
    markProgress();
  }

  /// Whether compaction may have removed records, possibly under an earlier `cleanup.policy`.
  boolean mayBeCompacted() {
    return log.config().compact()
        || log.compactable().compactedBelow() > 0
        || history().wasCompacted();
  }

  /// `unclean.leader.election.enable`.
  boolean allowsUncleanElection() {
    return settings.uncleanElection();
  }

  /// Whether the topic asks for fsync before any acknowledgement.
  boolean syncsBeforeAck() {
    return log.config().syncsBeforeAck();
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

  /// Limits what this leader sends to a follower that is not in sync.
  ReplicationThrottle leaderThrottle(int follower) {
    return host.quotas().leaderThrottle(throttledAsLeader, reassignmentRate(follower));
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

  /// The other replicas: the leader, those in sync, the rest.
  List<Integer> others() {
    return Arrays.stream(state.replicas())
        .boxed()
        .filter(broker -> broker != brokerId)
        .sorted(
            Comparator.comparing((Integer broker) -> broker != state.leader())
                .thenComparing(broker -> !state.isInSync(broker)))
        .toList();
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
    if (next != ReplicaRole.None.NONE) {
      ReplicaInvariants.beforeRole(this, next, roleEpoch);
      roleEpoch = next.leaderEpoch();
      resignation = null;
    }
    effects.changeRole(
        new RoleChange(
            id.topicPartition(),
            role.describe(),
            next.describe(),
            state.leaderEpoch(),
            log.logEndOffset(),
            reason));
    if (leading && !(next instanceof LeaderReplica)) {
      hasLed = true;
      ledUntilNanos = host.nanos();
    }
    if (!leading && next instanceof LeaderReplica) {
      leadingSinceEpoch = next.leaderEpoch();
    }
    role = next;
    leading = next instanceof LeaderReplica;
  }

  /// Stops leading for the rest of this leader epoch.
  ///
  /// @param invalidFrom see [Resignation]
  void resign(long invalidFrom) {
    become(ReplicaRole.None.NONE, "it truncates its log to follow the upstream log");
    failAcks(Errors.NOT_LEADER_OR_FOLLOWER);
    resignation = new Resignation(state.leaderEpoch(), invalidFrom);
  }

  @Nullable Resignation resignation() {
    return resignation;
  }

  boolean hasResigned() {
    return resignation != null && resignation.leaderEpoch() == state.leaderEpoch();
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

  /// Whether this replica has led without interruption since that epoch. A leader never truncates.
  boolean hasLedSince(int leaderEpoch) {
    return leading && leadingSinceEpoch <= leaderEpoch;
  }

  boolean maySoonLead() {
    return role instanceof FollowerReplica
        && state.isInSync(brokerId)
        && !(hasLed && host.nanos() - ledUntilNanos < REMEMBERED_AS_LEADER_NANOS);
  }

  /// The last partition epoch in which this leader proposed to remove a lagging follower.
  int laggedInEpoch() {
    return laggedInEpoch;
  }

  void onFollowerLag() {
    laggedInEpoch = state.partitionEpoch();
  }

  /// The last leader epoch that is known to have begun with a deliberate unclean election.
  int uncleanEpoch() {
    return uncleanEpoch;
  }

  void onUncleanElection() {
    uncleanEpoch = state.leaderEpoch();
  }

  EpochEnd endOfEpoch(int epoch) {
    return copiesUpstream()
        ? log.epochs().mirroredEndOffsetFor(epoch, log.logEndOffset())
        : log.epochs().endOffsetFor(epoch, log.logEndOffset());
  }

  Errors leaderError() {
    if (lifecycle instanceof Lifecycle.Offline || suspended.isStalled()) {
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
    effects.onAppend(this);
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
      acks.takeReached(highWatermark, acknowledgedEnd(), effects.completedAcks());
    }
  }

  /// Fails the pending acknowledgements if the policy permits none now.
  void failForbiddenAcks() {
    if (!policy().mayAcknowledge(view)) {
      failAcks(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    }
  }

  void failAcks(Errors error) {
    acks.takeAll(error, effects.completedAcks());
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
    log.compactable().limitTo(history().compactionLimit(view));
    markProgress();
  }

  /// The last stable offset, up to which `read_committed` consumers read.
  long stableOffset() {
    long unstable = log.producers().firstUnstableOffset();
    return unstable >= 0 && unstable < highWatermark ? unstable : highWatermark;
  }

  /// The offset that this replica acknowledges: its log end, or its synced end if the topic asks
  /// for fsync.
  long acknowledgedEnd() {
    return Math.min(heldAt, syncsBeforeAck() ? log.durableEnd() : log.logEndOffset());
  }

  /// Acknowledges nothing beyond `offset` until [#releaseAcknowledgements].
  void holdAcknowledgements(long offset) {
    heldAt = offset;
  }

  void releaseAcknowledgements() {
    heldAt = Long.MAX_VALUE;
    markProgress();
  }

  /// The log start offset after a crash: the stored one, or the base offset of the first segment.
  /// With remote segments, the local files do not show it.
  long durableLogStart() {
    long byFiles = log.config().tier().enabled() ? 0 : log.firstSegmentOffset();
    return Math.min(log.logStartOffset(), Math.max(durableLogStart, byFiles));
  }

  boolean isLogStartDurable() {
    return durableLogStart() == log.logStartOffset();
  }

  /// @param start may be older than the current log start offset
  void onLogStartStored(long start) {
    durableLogStart = Math.max(durableLogStart, start);
    markProgress();
  }

  /// The stored offset no longer applies: the log has another directory, or a lower start.
  void forgetStoredLogStart() {
    durableLogStart = 0;
  }

  @Override
  public String toString() {
    return id.topicPartition() + "@" + brokerId + " isr " + Arrays.toString(state.isr());
  }
}

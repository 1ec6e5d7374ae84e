package io.millrace.replication.partition;

import io.millrace.log.PartitionLog;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.metadata.config.ReassignmentThrottles;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.replication.state.IsrProposal;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.PartitionStatus;
import io.millrace.replication.state.RoleChange;
import io.millrace.replication.waiting.AckQueue;
import io.millrace.replication.waiting.Watchers;
import io.millrace.runtime.Invariant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// The monitor of a [Partition]: its guard and all state under it, as the partition's parts
/// ([Appends], [Reads], [Following], [Deletions] and others) share it. Everything is used while
/// `synchronized` on this object, except where said.
final class Replica {

  /// Clients ask for metadata more often, or when they are told that it is old.
  private static final long REMEMBERED_AS_LEADER_NANOS = 30_000_000_000L;

  final TopicIdPartition id;
  final int brokerId;

  /// Replaced when the replica moves to another log directory.
  PartitionLog log;

  final ReplicaHost host;
  final MinInSyncRacks racks;
  final AckQueue acks = new AckQueue();
  final Watchers watchers = new Watchers();
  final Traffic traffic = new Traffic();
  LeaderState state = LeaderState.UNKNOWN;

  /// What follows the step under way.
  Effects effects = new Effects();

  /// Effects that have been run, for the next step: the hot path allocates none. Given back without
  /// the guard.
  private final AtomicReference<@Nullable Effects> spareEffects = new AtomicReference<>(effects);

  /// Counts whatever a parked reader may wait for. [Effects] wakes readers when it has grown.
  long progress;

  /// The last partition epoch in which this broker led, and proposed to go on without a follower.
  int laggedInEpoch = -1;

  /// Whether the host has been asked for a [Partition#onTick].
  boolean ticking;

  /// The log directory is lost.
  boolean offline;

  /// The replica leaves this broker, for good.
  boolean deleted;

  /// Nobody is served any more.
  boolean stopped;

  /// The log start that survives whatever happens to the process: from load, or written since.
  private long durableLogStart;

  /// A worker cuts the log, without the guard: nobody else touches the log meanwhile.
  boolean cutting;

  /// Steps that have released the guard during a disk call. See [SuspendedStep].
  int suspendedSteps;

  /// Those of them whose call hangs.
  int stalledSteps;

  /// The worker that is appending, because the disk is too slow for a loop.
  @Nullable Thread appender;

  /// While the log changes its directory, nothing behind this offset is acknowledged.
  private long heldAt = Long.MAX_VALUE;

  // By the topic's settings.

  /// Whether this replica's sending to followers that are not in sync is limited.
  boolean throttledAsLeader;

  /// Whether this replica's catching up is limited.
  boolean throttledAsFollower;

  ReassignmentThrottles reassignmentThrottles = ReassignmentThrottles.NONE;

  /// `unclean.leader.election.enable`.
  boolean uncleanElection;

  /// The last leader epoch that is known to have begun with a deliberate unclean election.
  int uncleanEpoch = -1;

  /// Null unless the topic is part of a cluster link.
  @Nullable LinkedTopic linked;

  /// See [PartitionTier#setTakenOver].
  volatile boolean takenOver;

  final LinkLimits linkLimits = new LinkLimits(this);
  final SwitchOffset switchOffset = new SwitchOffset(this);

  /// The leader epoch in which this replica stopped leading to truncate its mirror.
  int resignedEpoch = Integer.MIN_VALUE;

  private ReplicaRole role = ReplicaRole.None.NONE;

  /// Of the last role that was not [ReplicaRole.None].
  private int roleEpoch = Integer.MIN_VALUE;

  /// The first leader epoch of the current, uninterrupted leadership.
  private int leadingSinceEpoch;

  private boolean hasLed;
  private long ledUntilNanos;
  private int minInSyncReplicas = 1;

  // Written under the guard, read by anybody.
  private volatile boolean leading;
  private volatile long highWatermark;

  Replica(
      TopicIdPartition id,
      int brokerId,
      PartitionLog log,
      long checkpointedHighWatermark,
      ReplicaHost host) {
    this.id = id;
    this.brokerId = brokerId;
    this.log = log;
    this.host = host;
    this.racks = new MinInSyncRacks(host);
    this.durableLogStart = log.logStartOffset();
    this.highWatermark =
        Math.max(log.localStartOffset(), Math.min(checkpointedHighWatermark, log.logEndOffset()));
  }

  /// A step begins.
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

  /// Any thread; nobody else uses them any more.
  void reuse(Effects done) {
    spareEffects.setRelease(done);
  }

  /// Gives the replica another role: the one place where that happens. A stopped replica takes none
  /// any more, and in one leader epoch it either leads or follows.
  ///
  /// @param reason for the log
  void become(ReplicaRole next, String reason, Effects effects) {
    if (next == role) {
      return;
    }
    String from = role.describe();
    String to = next.describe();
    if (next != ReplicaRole.None.NONE) {
      Invariant.check(!stopped, "%s is stopped and becomes %s", id, to);
      Invariant.check(
          next.leaderEpoch() > roleEpoch,
          "%s was %s in epoch %s and becomes %s in epoch %s",
          id,
          from,
          roleEpoch,
          to,
          next.leaderEpoch());
      roleEpoch = next.leaderEpoch();
    }
    effects.changeRole(
        new RoleChange(
            id.topicPartition(), from, to, state.leaderEpoch(), log.logEndOffset(), reason));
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

  /// The leadership, null when this replica does not lead.
  @Nullable LeaderReplica leader() {
    return stalledSteps == 0 ? leaderEvenIfStalled() : null;
  }

  @Nullable LeaderReplica leaderEvenIfStalled() {
    return role instanceof LeaderReplica leader ? leader : null;
  }

  /// What the leader asks of the controller, null for nothing, or where this replica does not lead.
  @Nullable IsrProposal proposal() {
    return role instanceof LeaderReplica leader ? leader.pending() : null;
  }

  /// The following of that leader epoch, null when there is none or the log is being cut.
  @Nullable FollowerReplica follower(int leaderEpoch) {
    return !cutting
            && suspendedSteps == 0
            && role instanceof FollowerReplica follower
            && follower.leaderEpoch() == leaderEpoch
        ? follower
        : null;
  }

  /// Whether this replica has led without interruption since that epoch. A leader never truncates.
  boolean hasLedSince(int leaderEpoch) {
    return leading && leadingSinceEpoch <= leaderEpoch;
  }

  boolean hasResigned() {
    return resignedEpoch == state.leaderEpoch();
  }

  boolean isMirror() {
    return linked != null && linked.isMirror();
  }

  /// Whether this partition was a mirror, and has reached a leader epoch in which it is none.
  boolean isPromoted() {
    return linked != null
        && !linked.isMirror()
        && linked.sinceLeaderEpoch() > 0
        && state.leaderEpoch() >= linked.sinceLeaderEpoch();
  }

  EpochEnd endOfEpoch(int epoch) {
    return isMirror()
        ? log.epochs().mirroredEndOffsetFor(epoch, log.logEndOffset())
        : log.epochs().endOffsetFor(epoch, log.logEndOffset());
  }

  boolean maySoonLead() {
    return role instanceof FollowerReplica
        && state.isInSync(brokerId)
        && !(hasLed && host.nanos() - ledUntilNanos < REMEMBERED_AS_LEADER_NANOS);
  }

  /// Any thread.
  boolean isLeading() {
    return leading;
  }

  /// Any thread.
  long highWatermark() {
    return highWatermark;
  }

  void minInSyncReplicas(int configured) {
    minInSyncReplicas = configured;
  }

  /// `min.insync.replicas`, but never more than there are replicas.
  int effectiveMinInSyncReplicas() {
    return Math.max(1, Math.min(minInSyncReplicas, state.replicas().length));
  }

  boolean underMinInSync() {
    return state.isr().length < effectiveMinInSyncReplicas() || !racks.isMet(state);
  }

  /// Whether the ISR should take any replica that can catch up, even an impaired one.
  boolean needsReplicas() {
    return underMinInSync() || !racks.survivesFailure(state, state.isr());
  }

  /// Whether the topic asks for fsync before any acknowledgement.
  boolean syncsBeforeAck() {
    return log.config().syncsBeforeAck();
  }

  /// How far this replica may count itself: the log end, or what is synced where the topic asks for
  /// it.
  long acknowledgedEnd() {
    return Math.min(heldAt, syncsBeforeAck() ? log.durableEnd() : log.logEndOffset());
  }

  /// Acknowledges nothing behind `offset` any more, until [#releaseAcknowledgements].
  void holdAcknowledgements(long offset) {
    heldAt = offset;
  }

  void releaseAcknowledgements() {
    heldAt = Long.MAX_VALUE;
    progress++;
  }

  /// The end of what readers of committed transactions see.
  long stableOffset() {
    long unstable = log.producers().firstUnstableOffset();
    return unstable >= 0 && unstable < highWatermark ? unstable : highWatermark;
  }

  /// How far deletions survive a crash: what is written down, or what begins with the first file
  /// that is there. The files of a tiered log do not tell.
  long durableLogStart() {
    long byFiles = log.config().tier().enabled() ? 0 : log.firstSegmentOffset();
    return Math.min(log.logStartOffset(), Math.max(durableLogStart, byFiles));
  }

  boolean isLogStartDurable() {
    return durableLogStart() == log.logStartOffset();
  }

  /// The log start was written down, as it was at some moment before.
  void onLogStartStored(long start) {
    durableLogStart = Math.max(durableLogStart, start);
    progress++;
  }

  /// The log has moved to another directory, whose file may say nothing yet.
  void forgetStoredLogStart() {
    durableLogStart = 0;
  }

  /// Whether anybody but a worker that cuts it may touch the log.
  boolean isUsable() {
    return !offline && !deleted && !cutting && suspendedSteps == 0;
  }

  Errors leaderError() {
    if (offline || stalledSteps > 0) {
      return Errors.KAFKA_STORAGE_ERROR;
    }
    return leading ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER;
  }

  /// Whether this replica leads in the epoch that the asker knows (KIP-320): NONE,
  /// NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH or KAFKA_STORAGE_ERROR.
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

  /// Moves a leader's high watermark as far as it may go, and ends the waits for that.
  void advance(Effects effects) {
    LeaderReplica leader = leader();
    if (leader != null) {
      leader.advance();
      linkLimits.failAcksWithoutLease(effects);
      effects.acknowledge(acks.takeReached(highWatermark, acknowledgedEnd()));
    }
  }

  /// Takes the high watermark forward.
  ///
  /// @return whether it moved
  boolean raiseHighWatermark(long to) {
    if (to <= highWatermark) {
      return false;
    }
    Invariant.check(to <= log.logEndOffset(), "I1: %s above the log end", id);
    highWatermark = to;
    progress++;
    log.producers().onHighWatermark(to);
    return true;
  }

  /// What [Partition] lists, as far as it can be seen at once. After each step.
  void checkInvariants() {
    if (isUsable()) {
      Invariant.check(highWatermark <= log.logEndOffset(), "1: high watermark above the log end");
    }
    Invariant.check(
        role == ReplicaRole.None.NONE || role.leaderEpoch() == state.leaderEpoch(),
        "2: a role of another leader epoch");
    Invariant.check(leading || acks.size() == 0, "3: a wait where nobody leads");
  }

  /// The log is about to be cut there, or was.
  void lowerHighWatermark(long to) {
    Invariant.check(cutting, "1: the high watermark goes back without a cut");
    highWatermark = Math.min(highWatermark, to);
    linkLimits.limitCompaction(0);
    progress++;
  }

  /// The other replicas: the leader, who is in sync, the rest.
  List<Integer> others() {
    return Arrays.stream(state.replicas())
        .boxed()
        .filter(broker -> broker != brokerId)
        .sorted(
            Comparator.comparing((Integer broker) -> broker != state.leader())
                .thenComparing(broker -> !state.isInSync(broker)))
        .toList();
  }

  long ledBytes() {
    return leader() != null && isUsable() ? log.size() : -1;
  }

  PartitionStatus status() {
    Map<Integer, Long> lags = new TreeMap<>();
    boolean usable = isUsable() || (suspendedSteps > 0 && stalledSteps == 0);
    LeaderReplica leader = leader();
    if (leader != null) {
      for (FollowerProgress follower : leader.followers()) {
        long has = Math.max(log.logStartOffset(), follower.logEndOffset());
        lags.put(follower.brokerId(), Math.max(0, log.logEndOffset() - has));
      }
    }
    return new PartitionStatus(
        id.topicPartition(),
        leader != null,
        offline,
        state.replicas().length,
        state.isr().length,
        effectiveMinInSyncReplicas(),
        !racks.isMet(state),
        usable ? log.logStartOffset() : -1,
        usable ? log.logEndOffset() : -1,
        highWatermark,
        usable ? log.size() : 0,
        traffic.totals(),
        lags,
        usable && role instanceof FollowerReplica follower ? follower.lag() : 0);
  }

  @Override
  public String toString() {
    return id.topicPartition() + "@" + brokerId + " isr " + Arrays.toString(state.isr());
  }

  /// Null unless a throttled reassignment is adding that broker's replica.
  @Nullable Long reassignmentRate(int broker) {
    return Replicas.contains(state.adding(), broker)
        ? reassignmentThrottles.rate(id.partition(), broker)
        : null;
  }
}

package io.millrace.replication.partition;

import io.millrace.replication.state.IsrProposal;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.Reachability;
import io.millrace.replication.state.ReplicaView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A partition's leadership on this broker, for one leader epoch: how far the followers are, what
/// is committed, who is in sync. Used under the partition's guard.
///
/// The in-sync replicas:
///
/// ```
///  COMMITTED --a follower caught up, lags, or the leader has recovered--> PENDING
///  PENDING   --metadata of a higher partition epoch-->                   COMMITTED
///  PENDING   --the controller says that it did not apply it-->           COMMITTED
/// ```
///
/// While a change is pending nobody knows whether it took effect. So the high watermark waits for
/// the old and the new set (the *maximal* ISR), while `min.insync.replicas` is held against what
/// the metadata says.
sealed class LeaderReplica implements ReplicaRole permits MirrorLeader {

  private static final Logger LOG = LoggerFactory.getLogger(LeaderReplica.class);
  private static final int NOBODY = -1;
  private static final long NEW_NANOS = 1_000_000_000L;

  protected final Replica replica;
  private final ReplicaHost host;
  private final long maxLagNanos;
  private final long sinceNanos;
  private final int leaderEpoch;
  private final RefusedProducers refusedProducers = new RefusedProducers();
  private final RefusedProducers unknownProducers = new RefusedProducers();
  private FollowerProgress[] followers = {};
  private long epochStart;
  private long epochStartNanos;
  private @Nullable IsrProposal pending;

  /// Whether the controller may have heard of [#pending], which must then stay as it is.
  private boolean asked;

  LeaderReplica(Replica replica) {
    this.replica = replica;
    this.host = replica.host();
    this.maxLagNanos = host.settings().lagTimeMaxNanos();
    this.sinceNanos = host.nanos();
    this.leaderEpoch = replica.state().leaderEpoch();
  }

  @Override
  public int leaderEpoch() {
    return leaderEpoch;
  }

  @Override
  public String describe() {
    return "leader";
  }

  @Override
  public long possibleHighWatermark() {
    return epochStart;
  }

  /// Whether DeleteRecords may raise the log start.
  boolean allowsTrim() {
    return replica.log().config().allowsTrim();
  }

  /// Whether this leader epoch began a moment ago.
  boolean isNew() {
    return host.nanos() - sinceNanos < NEW_NANOS;
  }

  /// Those that were refused for want of in-sync replicas.
  RefusedProducers refusedProducers() {
    return refusedProducers;
  }

  /// Those that were refused because the log knew nothing of their earlier batches.
  RefusedProducers unknownProducers() {
    return unknownProducers;
  }

  /// The log end at which this leader epoch began.
  long epochStart() {
    return epochStart;
  }

  /// The replica's state is new.
  ///
  /// @param newEpoch whether the epoch begins with it
  void onState(boolean newEpoch) {
    pending = null;
    assign(replica.state());
    if (newEpoch) {
      beginEpoch();
    }
    maybeRecover();
    maybeRemoveOffline();
  }

  /// A follower's directory may fail while the proposal to add it is in flight.
  private void maybeRemoveOffline() {
    List<Integer> offline = new ArrayList<>();
    for (FollowerProgress follower : followers) {
      int broker = follower.brokerId();
      if (replica.state().isInSync(broker) && host.isDirectoryOffline(replica.id(), broker)) {
        offline.add(broker);
      }
    }
    if (pending == null && !offline.isEmpty()) {
      propose(isrMembers(NOBODY, offline));
    }
  }

  long epochAgeNanos() {
    return host.nanos() - epochStartNanos;
  }

  private void beginEpoch() {
    epochStart = replica.log().logEndOffset();
    recordEpochStart();
    long now = host.nanos();
    epochStartNanos = now;
    for (FollowerProgress follower : followers) {
      follower.onLeaderEpoch(epochStart, replica.state().isInSync(follower.brokerId()), now);
    }
  }

  /// Even without a record: a follower may have entries of an epoch that this log lacks, and must
  /// find that the epoch ended here.
  void recordEpochStart() {
    replica.log().epochs().assign(leaderEpoch, epochStart);
  }

  /// The log turned out to be longer than it seemed when the epoch began, in which nothing was
  /// appended yet: what its start had found damaged at the end is whole again.
  void onEndRepaired() {
    beginEpoch();
  }

  /// Proposes what an unclean election leaves to say (KIP-704).
  private void maybeRecover() {
    if (pending == null && replica.state().recovering()) {
      propose(isrMembers(NOBODY, List.of()));
    }
  }

  private void assign(LeaderState state) {
    List<FollowerProgress> assigned = new ArrayList<>();
    for (int broker : state.replicas()) {
      if (broker != replica.brokerId()) {
        FollowerProgress known = follower(broker);
        assigned.add(known != null ? known : new FollowerProgress(broker));
        assigned.getLast().onIsr(state.isInSync(broker));
      }
    }
    followers = assigned.toArray(FollowerProgress[]::new);
  }

  @Nullable FollowerProgress follower(int broker) {
    for (FollowerProgress follower : followers) {
      if (follower.brokerId() == broker) {
        return follower;
      }
    }
    return null;
  }

  FollowerProgress[] followers() {
    return followers;
  }

  List<ReplicaView> replicasHolding(long offset) {
    List<ReplicaView> views = new ArrayList<>();
    views.add(new ReplicaView(replica.brokerId(), replica.log().logEndOffset(), 0));
    long now = host.nanos();
    for (FollowerProgress follower : followers) {
      if (replica.state().isInSync(follower.brokerId())
          && follower.logEndOffset() >= offset
          && follower.logStartOffset() <= offset) {
        long lagMs = follower.nanosSinceCaughtUp(now) / 1_000_000;
        views.add(new ReplicaView(follower.brokerId(), follower.logEndOffset(), lagMs));
      }
    }
    return views;
  }

  /// A follower has everything below `fetchOffset`, which lies in this log.
  void onFetch(FollowerProgress follower, ReadRequest fetch) {
    replica.leaderFrames().evict(follower);
    if (fetch.followerLogStart > follower.logStartOffset()) {
      // A deletion may wait for this.
      replica.markProgress();
    }
    follower.onFetch(
        fetch.fetchOffset,
        fetch.followerLogStart,
        fetch.replicaEpoch,
        replica.log().logEndOffset(),
        host.nanos(),
        fetch.readOffset());
    follower.impaired = fetch.followerImpaired;
    follower.paused = fetch.followerPaused;
    maybeExpand(follower);
  }

  /// Moves the high watermark as far as it may go.
  ///
  /// @return whether it moved
  boolean advance() {
    if (replica.underMinInSync()) {
      return false;
    }
    long reached = replica.acknowledgedEnd();
    for (FollowerProgress follower : followers) {
      if (follower.logEndOffset() < reached
          && (inMaximalIsr(follower.brokerId()) || isAboutToJoin(follower))) {
        reached = follower.logEndOffset();
      }
    }
    return replica.raiseHighWatermark(reached);
  }

  /// The offset below which every possible successor has the records. Unlike the high watermark, it
  /// also advances below `min.insync.replicas`. No limit while the broker holds its lease.
  long successorsEnd() {
    long end = Long.MAX_VALUE;
    if (followers.length > 0 && !host.holdsLease()) {
      long now = host.nanos();
      for (FollowerProgress follower : followers) {
        if (inMaximalIsr(follower.brokerId())
            && host.mayHaveTakenOver(follower.brokerId(), follower.nanosSinceCaughtUp(now))) {
          end = Math.min(end, follower.logEndOffset());
        }
      }
    }
    return end;
  }

  /// Without this a follower that is nearly there could be left behind by every append.
  private boolean isAboutToJoin(FollowerProgress follower) {
    return !follower.isSilentSinceRemoval()
        && isStable(follower)
        && follower.isCaughtUp(replica.log().logEndOffset(), host.nanos(), maxLagNanos)
        && mayJoinIsr(follower.brokerId(), follower.brokerEpoch());
  }

  /// The offset below which everything is deleted for good: no replica that is in sync, or that may
  /// come to be, has it any more, not even after a crash. -1 while nobody knows, or while so few
  /// are in sync that one of the others may be elected.
  long lowWatermark() {
    return lowWatermark(replica.logStart().durable());
  }

  /// The low watermark as it would be if this leader had its own log start on disk.
  long followersLowWatermark() {
    return lowWatermark(replica.log().logStartOffset());
  }

  private long lowWatermark(long own) {
    if (replica.underMinInSync()) {
      return -1;
    }
    long low = own;
    for (FollowerProgress follower : followers) {
      if (inMaximalIsr(follower.brokerId())
          || (!follower.impaired && mayJoinIsr(follower.brokerId(), -1))) {
        low = Math.min(low, follower.logStartOffset());
      }
    }
    return low;
  }

  /// The controller does not check the directory of a replica that joins. A fetch that was sent
  /// just before the directory failed would bring the replica back.
  private boolean mayJoinIsr(int broker, long brokerEpoch) {
    return host.mayJoinIsr(broker, brokerEpoch) && !host.isDirectoryOffline(replica.id(), broker);
  }

  /// A link or disk that keeps failing would stall writes after each join. That is accepted if
  /// writes are refused anyway, or if one more failure could destroy them.
  private boolean isStable(FollowerProgress follower) {
    return (!follower.impaired && host.reachability(follower.brokerId()) == Reachability.REACHABLE)
        || (!follower.paused && replica.needsReplicas());
  }

  private boolean isUnreachable(FollowerProgress follower) {
    return host.reachability(follower.brokerId()) == Reachability.UNREACHABLE
        && replica.state().isInSync(follower.brokerId())
        // A follower that sends no heartbeats is silent until it learns of this leader.
        && !isNew();
  }

  /// Whether an in-sync follower is unreachable, and so is the controller that could remove it.
  boolean isCutOff() {
    for (FollowerProgress follower : followers) {
      if (isUnreachable(follower)) {
        return !host.hearsOfMetadata();
      }
    }
    return false;
  }

  private boolean inMaximalIsr(int broker) {
    IsrProposal proposed = pending;
    return replica.state().isInSync(broker) || (proposed != null && proposed.contains(broker));
  }

  private void maybeExpand(FollowerProgress follower) {
    if ((pending == null || mayWiden(follower.brokerId()))
        && !replica.state().isInSync(follower.brokerId())
        && follower.logEndOffset() >= replica.highWatermark()
        && follower.logEndOffset() >= epochStart
        && isStable(follower)
        && follower.logStartOffset() >= replica.log().logStartOffset()
        && mayJoinIsr(follower.brokerId(), follower.brokerEpoch())) {
      List<IsrProposal.Member> members = isrMembers(follower.brokerId(), List.of());
      if (!replica.racks().allowsJoin(replica.state(), follower.brokerId(), members)) {
        return;
      }
      LOG.debug(
          "{}: {} has caught up at {} and is to join",
          replica,
          follower.brokerId(),
          follower.logEndOffset());
      propose(members);
    }
  }

  /// Whether another join waits to be said and can take this one along: brokers that come back
  /// together join thousands of partitions each, and one change of each partition is enough.
  private boolean mayWiden(int broker) {
    IsrProposal waiting = pending;
    return waiting != null
        && !asked
        && waiting.isr().size() > replica.state().isr().length
        && !waiting.contains(broker);
  }

  /// Whether fetches of this follower, which has all, leave the in-sync replicas as they are until
  /// the metadata changes: it is one of them, a change is under way, or it may not join.
  boolean isUnaffectedBy(int broker) {
    FollowerProgress follower = follower(broker);
    return (pending != null && !mayWiden(broker))
        || replica.state().isInSync(broker)
        || (follower != null && !mayJoinIsr(broker, follower.brokerEpoch()));
  }

  /// Time has passed: proposes to go on without followers that have not kept up for
  /// `replica.lag.time.max.ms`, and without unreachable ones if the rest can take writes and
  /// survive one more failure.
  void onTick() {
    maybeRecover();
    maybeRemoveOffline();
    if (pending != null) {
      return;
    }
    long now = host.nanos();
    long end = replica.log().logEndOffset();
    List<Integer> lagging = new ArrayList<>();
    List<Integer> unreachable = new ArrayList<>();
    for (FollowerProgress follower : followers) {
      if (replica.state().isInSync(follower.brokerId())
          && !follower.isCaughtUp(end, now, maxLagNanos)) {
        lagging.add(follower.brokerId());
      } else if (isUnreachable(follower)) {
        unreachable.add(follower.brokerId());
      }
    }
    if (!unreachable.isEmpty() && canDoWithout(lagging, unreachable)) {
      lagging.addAll(unreachable);
    }
    if (!lagging.isEmpty() && replica.racks().allowsShrink(replica.state(), lagging)) {
      LOG.debug("{}: {} lag behind and are to leave", replica, lagging);
      replica.roles().onFollowerLag();
      propose(isrMembers(NOBODY, lagging));
    }
  }

  private boolean canDoWithout(List<Integer> lagging, List<Integer> unreachable) {
    int[] rest =
        Arrays.stream(replica.state().isr())
            .filter(broker -> !lagging.contains(broker) && !unreachable.contains(broker))
            .toArray();
    return rest.length >= replica.effectiveMinInSyncReplicas()
        && replica.racks().survivesFailure(replica.state(), rest);
  }

  private List<IsrProposal.Member> isrMembers(int joining, List<Integer> leaving) {
    List<IsrProposal.Member> members = new ArrayList<>();
    for (int broker : replica.state().isr()) {
      if (!leaving.contains(broker)) {
        members.add(new IsrProposal.Member(broker, epochOf(broker)));
      }
    }
    if (joining != NOBODY) {
      IsrProposal waiting = pending;
      if (waiting != null) {
        waiting.isr().stream()
            .filter(member -> !replica.state().isInSync(member.brokerId()))
            .forEach(members::add);
      }
      members.add(new IsrProposal.Member(joining, epochOf(joining)));
    }
    return members;
  }

  private long epochOf(int broker) {
    FollowerProgress follower = follower(broker);
    return follower == null || follower.brokerEpoch() == FollowerProgress.UNKNOWN_EPOCH
        ? -1
        : follower.brokerEpoch();
  }

  private void propose(List<IsrProposal.Member> members) {
    asked = false;
    pending =
        new IsrProposal(
            replica.state().leaderEpoch(),
            replica.state().partitionEpoch(),
            members,
            replica.state().recovering());
  }

  /// What the controller must hear, null for nothing.
  @Nullable IsrProposal pending() {
    return pending;
  }

  /// What the controller is told now, null for nothing.
  @Nullable IsrProposal ask() {
    asked = true;
    return pending;
  }

  /// The controller has said for certain that it did not apply this proposal and never will.
  void onRejected(IsrProposal proposal) {
    if (pending == proposal) {
      pending = null;
    }
  }

  /// Whether all in-sync followers have fetched from the log end in this epoch.
  public boolean followersAreAtEnd() {
    return Arrays.stream(followers)
        .allMatch(follower ->
            !inMaximalIsr(follower.brokerId())
                || follower.logEndOffset() == replica.log().logEndOffset());
  }

  /// Whether the passage of time alone gives this leader nothing to do.
  boolean isIdle() {
    return replica.isUsable()
        && pending == null
        && !replica.state().recovering()
        && replica.stableOffset() == replica.log().logEndOffset()
        && followersAreAtEnd()
        && Arrays.stream(followers)
            .map(FollowerProgress::brokerId)
            .filter(replica.state()::isInSync)
            .allMatch(broker ->
                host.reachability(broker) == Reachability.REACHABLE
                    && !host.isDirectoryOffline(replica.id(), broker));
  }
}

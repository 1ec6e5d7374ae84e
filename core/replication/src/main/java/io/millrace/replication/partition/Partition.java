package io.millrace.replication.partition;

import io.millrace.directories.LogDirectories;
import io.millrace.log.StartReason;
import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.BatchOpening;
import io.millrace.log.config.LogConfig;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogOwner;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.follower.FetchedOutcome;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.follower.FollowerPosition;
import io.millrace.replication.policy.GuardedReplica;
import io.millrace.replication.remote.RemoteLog;
import io.millrace.replication.state.IsrProposal;
import io.millrace.replication.state.KnownLeader;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.PartitionStatus;
import io.millrace.replication.state.ReplicaView;
import io.millrace.replication.state.TopicSettings;
import io.millrace.replication.traffic.TrafficBook;
import io.millrace.replication.traffic.TrafficTotals;
import io.millrace.replication.waiting.PendingAck;
import io.millrace.replication.waiting.Watcher;
import io.millrace.replication.waiting.Watchers;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.DiskStalledException;
import io.millrace.runtime.WorkerShare;
import io.millrace.runtime.Workers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One partition on this broker: a monitor around its log and its role.
///
/// ```
///  idle      --metadata: this broker leads-->           leader
///  idle      --metadata: another broker leads-->        follower
///  leader    <--metadata of a later leader epoch-->     follower
///  any       --deleted, directory lost, shutdown-->     idle, for good
/// ```
///
/// [Replica] is the guard and has the state, [Lifecycle] says who may use the log, and
/// [ReplicaInvariants] holds after each step. [Effects] does what follows a step. Features take
/// part only through the topic's [io.millrace.replication.policy.PartitionPolicy], [#inspect] and
/// [#update].
///
/// Every method may be called from any thread. None waits longer than for a copy to the page cache,
/// except [#cut] and [LogRewrites].
public final class Partition implements LogOwner, TrafficBook.Source {

  /// Changed under the guard, read by anybody.
  private volatile HostedLog hosted;

  private final ReplicaHost host;

  /// The guard, and all that is under it.
  private final Replica replica;

  private final RoleTransitions transitions;
  private final Appends appends;
  private final Reads reads;
  private final Queries queries;
  private final Following following;
  private final Deletions deletions;
  private final LogSwap swap;
  private final PartitionCorruption corruption;
  private final LogRewrites rewrites;
  private final LogComparison comparison;
  private final HeadComparison head;

  /// Created on demand, under the guard.
  private @Nullable Workers slowAppends;

  public Partition(
      TopicIdPartition id, int brokerId, HostedLog hosted, long highWatermark, ReplicaHost host) {
    this.hosted = hosted;
    this.host = host;
    this.replica = new Replica(this, id, brokerId, hosted.log(), highWatermark, host);
    this.appends = new Appends(this, replica);
    this.reads = new Reads(this, replica);
    this.queries = new Queries(this, replica);
    this.following = new Following(this, replica);
    this.transitions = new RoleTransitions(this, replica);
    this.deletions = new Deletions(this, replica);
    this.swap = new LogSwap(this, replica);
    this.corruption = new PartitionCorruption(this, replica);
    this.rewrites = new LogRewrites(this, replica, transitions);
    this.comparison = new LogComparison(this, replica, rewrites);
    this.head = new HeadComparison(this, replica);
  }

  public TopicIdPartition id() {
    return replica.id();
  }

  public TopicPartition topicPartition() {
    return replica.id().topicPartition();
  }

  /// Its log, and where it lies; another one after a move between log directories.
  public HostedLog hosted() {
    return hosted;
  }

  public boolean isLeader() {
    return replica.isLeading();
  }

  public int leaderEpoch() {
    synchronized (replica) {
      return replica.state().leaderEpoch();
    }
  }

  /// The leader. It may be newer than the image that clients see.
  public KnownLeader knownLeader() {
    synchronized (replica) {
      return new KnownLeader(replica.state().leader(), replica.state().leaderEpoch());
    }
  }

  /// Whether a client that takes this follower for the leader may know newer metadata than it does:
  /// it is in sync, and has not led of late, which is what a client may have missed.
  public boolean maySoonLead() {
    synchronized (replica) {
      return replica.maySoonLead();
    }
  }

  @Override
  public long highWatermark() {
    return replica.highWatermark();
  }

  public long logEndOffset() {
    synchronized (replica) {
      return replica.log().logEndOffset();
    }
  }

  /// How long whoever brought the last records should wait, because the disk is behind.
  public long appendWaitNanos() {
    synchronized (replica) {
      return replica.log().pace().waitNanos();
    }
  }

  public long logStartOffset() {
    synchronized (replica) {
      return replica.log().logStartOffset();
    }
  }

  public long lastStableOffset() {
    synchronized (replica) {
      return replica.stableOffset();
    }
  }

  /// Whether the topic asks for fsync before any acknowledgement.
  public boolean syncsBeforeAck() {
    synchronized (replica) {
      return replica.syncsBeforeAck();
    }
  }

  /// Whether the metadata has this replica in sync.
  public boolean isInSync() {
    synchronized (replica) {
      return replica.state().isInSync(replica.brokerId());
    }
  }

  /// Whether this replica follows a leader, and is not in sync.
  public boolean isCatchingUp() {
    synchronized (replica) {
      return following.isCatchingUp();
    }
  }

  /// Whether this replica is catching up, and the partition can do without it for a few seconds.
  public boolean mayDeferJoin() {
    synchronized (replica) {
      return following.mayDeferJoin();
    }
  }

  /// While it is set, fetches do not ask to join the ISR. The fetcher must send the position again.
  public void setJoinDeferred(boolean deferred) {
    synchronized (replica) {
      following.setJoinDeferred(deferred);
    }
  }

  /// Applies a metadata record. Called in the order of records.
  public void apply(LeaderState next, TopicSettings settings) {
    transitions.apply(next, settings);
  }

  /// Applies postponed metadata, unless a later record has replaced it.
  void apply(LeaderState next) {
    transitions.apply(next);
  }

  /// Applies new topic settings, including the policy.
  public void configure(TopicSettings settings) {
    transitions.configure(settings);
  }

  /// Lets a leader check its followers, and repeat its pending ISR change.
  ///
  /// @return false if it needs no more ticks until it calls [ReplicaHost#requestTick]
  public boolean onTick() {
    transitions.checkFollowers(true);
    synchronized (replica) {
      return replica.keepTicking();
    }
  }

  /// Brokers have come or gone, so a leader checks its followers.
  public void onBrokers() {
    transitions.checkFollowers(false);
  }

  /// The partition leaves this broker, for good.
  public void retire() {
    transitions.stop(Lifecycle::toDeleted, Errors.NOT_LEADER_OR_FOLLOWER, "it leaves this broker");
  }

  /// The log directory is gone.
  public void takeOffline() {
    transitions.stop(
        Lifecycle::toOffline, Errors.KAFKA_STORAGE_ERROR, "its log directory is offline");
  }

  /// The broker shuts down. Requests are refused, and the log stays in use until it is closed.
  public void stopServing() {
    transitions.stop(Lifecycle::toStopped, Errors.NOT_LEADER_OR_FOLLOWER, "the broker stops");
  }

  /// Appends batches for a client or a coordinator of this node.
  ///
  /// @param bytes lent; offsets, epoch and possibly timestamps are set in place
  /// @param requiredAcks 0, 1 or -1 (all)
  /// @param produceVersion of the request
  /// @param expectedEpoch the leader epoch that the caller relies on, -1 for any
  public void append(
      ByteBuffer bytes,
      int position,
      int length,
      short requiredAcks,
      AppendOrigin origin,
      short produceVersion,
      int expectedEpoch,
      AppendResult result) {
    appends.append(
        bytes, position, length, requiredAcks, origin, produceVersion, expectedEpoch, result);
  }

  /// Responds to a client's batch that has failed validation outside the guard.
  public void refuse(BatchOpening failed, AppendResult result) {
    result.refuse(failed.error(), failed.message(), failed.recordErrors());
    synchronized (replica) {
      result.logStartOffset = replica.log().logStartOffset();
      replica.traffic().onProduce(AppendOrigin.CLIENT, failed.error(), failed.receivedBytes());
    }
  }

  /// The topic's settings. Takes no guard, so a concurrent change may not be visible yet.
  public LogConfig logConfig() {
    return replica.log().config();
  }

  /// The wall clock that appends use.
  public long nowMs() {
    return replica.log().nowMs();
  }

  /// A transaction is about to write here for the first time. If the result has a token, its
  /// coordinator must be asked whether the partition takes part, and [#confirm] told; until then no
  /// batch of it is taken (KIP-890).
  ///
  /// @param firstSequence of its first batch, -1 where it has none
  /// @param bumps whether the producer's epoch goes up with each transaction
  /// @param token a new object that tells this verification from others
  public Verification beginVerification(
      long producerId, short epoch, int firstSequence, boolean bumps, Object token) {
    return appends.beginVerification(producerId, epoch, firstSequence, bumps, token);
  }

  /// The coordinator knows that this partition takes part in the producer's transaction. Without
  /// effect where that has ended meanwhile.
  public void confirm(long producerId, Object token) {
    appends.confirm(producerId, token);
  }

  /// Waits until everything below `endOffset` may be acknowledged.
  ///
  /// @param leaderEpoch of the append. If this replica has stopped leading since, the offsets may
  ///   belong to other records, and the result is NOT_LEADER_OR_FOLLOWER
  /// @param all whether the whole ISR must have it (acks=all), or this replica's disk is enough
  /// @return the outcome if it is known now; null if `ack` is queued
  public @Nullable Errors awaitAck(int leaderEpoch, long endOffset, boolean all, PendingAck ack) {
    synchronized (replica) {
      return appends.queueAck(leaderEpoch, endOffset, all, ack);
    }
  }

  /// Stops waiting, after a timeout or a disconnect.
  ///
  /// @return false if `ack` has its outcome already, which may not have been reported yet
  public boolean cancelAck(PendingAck ack) {
    synchronized (replica) {
      return replica.acks().remove(ack);
    }
  }

  /// A follower may be elected, so it keeps all records of its leader, whatever its own clock and
  /// settings say. Local retention deletes only what remote storage has.
  @Override
  public long retentionLimit() {
    return isLeader() || replica.log().config().tier().enabled()
        ? highWatermark()
        : Math.min(highWatermark(), replica.log().logStartOffset());
  }

  @Override
  public void guarded(LogStep step) throws IOException {
    Effects effects;
    synchronized (replica) {
      if (!awaitSteps()) {
        throw new DiskStalledException(hosted.directory().path());
      }
      if (!replica.isUsable()) {
        return;
      }
      step.run(replica.log());
      if (!replica.hasNewLogStart()) {
        ReplicaInvariants.afterStep(replica);
        return;
      }
      effects = replica.begin();
      effects.end(replica);
    }
    effects.run(this, replica);
  }

  @Override
  public void makeDurable(LogStep step) throws IOException {
    Effects effects;
    synchronized (replica) {
      if (!awaitSteps() || !replica.isUsable()) {
        return;
      }
      step.run(replica.log());
      effects = replica.begin();
      replica.markProgress();
      replica.advance(effects);
      effects.end(replica);
    }
    effects.run(this, replica);
  }

  public DiskMonitor disk() {
    return hosted.directory().monitor();
  }

  @Override
  public DiskMonitor.@Nullable Guard heldGuard() {
    return isGuarded() ? replica.suspended().current(this) : null;
  }

  /// Waits for all [SuspendedSteps]. Returns false on a connection loop if one hangs.
  public boolean awaitSteps() {
    synchronized (replica) {
      return !replica.suspended().any() || replica.suspended().awaitNone(disk().mayWait());
    }
  }

  /// Runs one append at a time on the directory's workers, so that postponed metadata and other
  /// steps get their turn in between.
  public Workers slowAppends(LogDirectories directories) {
    synchronized (replica) {
      if (slowAppends == null) {
        slowAppends =
            new WorkerShare(job -> directories.workers(hosted.directory()).execute(job), 1);
      }
      return slowAppends;
    }
  }

  /// A slow disk call has returned. Applies postponed metadata, and wakes fetches.
  public void afterDiskCall() {
    transitions.resume();
  }

  /// Finds what the reader may have, and notes how far a follower has come. The slice in the result
  /// belongs to the caller.
  public void read(ReadRequest request, ReadResult result) {
    reads.read(request, result);
  }

  /// Counts bytes that are sent to a reader. Takes no guard. See [ReadRequest#countsTraffic].
  ///
  /// @param replicaId negative for a consumer
  public void countSent(int replicaId, int bytes) {
    replica.traffic().onRead(replicaId, bytes);
  }

  /// Counts a fetch that needed no [#read]. Takes no guard.
  public void countFetch() {
    replica.traffic().fetchRequests.incrementAndGet();
  }

  /// Runs a short question about the log under the guard, for a reader that knows a leader epoch.
  ///
  /// @param currentLeaderEpoch that the asker knows, -1 for none
  public PartitionQuery query(int currentLeaderEpoch, PartitionQuery.Question question) {
    return queries.query(currentLeaderEpoch, true, question);
  }

  /// The same question to a replica that need not lead, for tools that inspect a single broker.
  public PartitionQuery queryAnyReplica(int currentLeaderEpoch, PartitionQuery.Question question) {
    return queries.query(currentLeaderEpoch, false, question);
  }

  /// The replicas that a consumer could read `offset` from, the leader among them; none where this
  /// replica does not lead.
  public List<ReplicaView> replicasHolding(long offset) {
    return queries.replicasHolding(offset);
  }

  /// Deletes all records below `offset` ([ProduceResponse#INVALID_OFFSET] for the high watermark)
  /// from this leader's log. It is done for good when [#lowWatermark] has come so far.
  ///
  /// @return the log start offset afterwards, in [PartitionQuery#logStartOffset]
  public PartitionQuery deleteRecords(long offset) {
    return deletions.delete(offset);
  }

  /// Raises the log start offset, as far as records are committed, and has it stored.
  public void raiseLogStart(long offset, StartReason reason) {
    deletions.raiseStart(offset, reason);
  }

  /// The offset below which everything is deleted on all replicas that count, durably, in
  /// [PartitionQuery#logStartOffset]; -1 while nobody knows. Those who watch the partition are told
  /// when it moves.
  public PartitionQuery lowWatermark() {
    return deletions.lowWatermark();
  }

  /// The log start was made durable, as it was at some moment before.
  public void onLogStartStored(long start) {
    deletions.onStored(start);
  }

  /// Counts the changes that a reader may wait for. Takes no guard.
  public long progress() {
    return replica.progress();
  }

  /// Signals `watcher` if [#progress] is past `seenProgress`, and at each change until [#unwatch].
  public void watch(Watcher watcher, long seenProgress) {
    replica.watchers().add(watcher);
    if (progress() != seenProgress) {
      watcher.signal();
    }
  }

  public void unwatch(Watcher watcher) {
    replica.watchers().remove(watcher);
  }

  /// What the controller is told by this leader now, null when there is nothing to say. From now on
  /// it stays as it is until the metadata shows it, or something else.
  public @Nullable IsrProposal proposal() {
    synchronized (replica) {
      LeaderReplica leader = replica.leader();
      return leader == null ? null : leader.ask();
    }
  }

  /// Whether this leader has found a follower too slow for the ISR, in that epoch or later.
  public boolean foundLagSince(int partitionEpoch) {
    synchronized (replica) {
      return replica.laggedInEpoch() >= partitionEpoch;
    }
  }

  /// The controller did not apply this proposal and never will.
  public void onRejected(IsrProposal proposal) {
    synchronized (replica) {
      LeaderReplica leader = replica.leader();
      if (leader != null) {
        leader.onRejected(proposal);
      }
    }
  }

  /// Where this follower goes on fetching from the leader of `leaderEpoch`.
  public FollowerPosition.Readiness position(int leaderEpoch, FollowerPosition into) {
    return following.position(leaderEpoch, into);
  }

  /// Takes over what the leader of `leaderEpoch` sent for a fetch from `fetchOffset` on.
  ///
  /// @param bytes lent
  public FetchedOutcome onFetched(
      int leaderEpoch, long fetchOffset, FetchedPartition fetched, ByteBuffer bytes) {
    return following.onFetched(leaderEpoch, fetchOffset, fetched, bytes);
  }

  public LeaderFrames leaderFrames() {
    return replica.leaderFrames();
  }

  public FollowerFrames followerFrames() {
    return replica.followerFrames();
  }

  /// Asks for the sync that [FollowerPosition.Readiness#SYNCING] waits for.
  public void requestSync() {
    deletions.requestStore();
    host.requestFlush(this);
  }

  /// Cuts this follower's log, on evidence from the leader of `leaderEpoch`. Blocks for the disk,
  /// without the guard: belongs on a worker.
  public void cut(int leaderEpoch, CutPoint point) {
    rewrites.cut(leaderEpoch, point);
  }

  /// Somebody could not use what was read at `offset`: it is looked at soon.
  public void suspect(long offset) {
    host.suspect(this, offset);
  }

  /// What is corrupt in its log.
  public PartitionCorruption corruption() {
    return corruption;
  }

  /// Runs a feature's short function under the guard. It may change only its own attachment.
  public <T extends @Nullable Object> T inspect(Function<GuardedReplica, T> function) {
    synchronized (replica) {
      return function.apply(replica.view());
    }
  }

  /// Runs a feature's short step under the guard, and then its effects.
  public <T extends @Nullable Object> T update(Function<GuardedReplica, T> step) {
    Effects effects;
    T result;
    synchronized (replica) {
      effects = replica.begin();
      result = step.apply(replica.view());
      effects.end(replica);
    }
    effects.run(this, replica);
    return result;
  }

  /// See [io.millrace.replication.policy.HistoryRules#copiesUpstream].
  public boolean copiesUpstream() {
    synchronized (replica) {
      return replica.copiesUpstream();
    }
  }

  /// Records from this offset on are not compacted.
  public long compactionLimit() {
    synchronized (replica) {
      return replica.history().compactionLimit(replica.view());
    }
  }

  public LogRewrites rewrites() {
    return rewrites;
  }

  /// Where a leader epoch ends in this log. Call it within a [#query].
  public EpochEnd endOfEpoch(int epoch) {
    return replica.endOfEpoch(epoch);
  }

  public LogComparison comparison() {
    return comparison;
  }

  HeadComparison head() {
    return head;
  }

  /// Null unless the topic has remote storage, and this broker can read it.
  public @Nullable RemoteLog remoteLog() {
    synchronized (replica) {
      return replica.policy().remote().remoteLog(replica.view());
    }
  }

  /// See [RemoteLog#unreadableAt]. Null for a local offset.
  public RemoteLog.@Nullable Range unreadableRemoteRange(long offset) {
    synchronized (replica) {
      long localStart = replica.log().localStartOffset();
      return offset >= replica.log().logStartOffset()
              && offset < localStart
              && remoteLog() instanceof RemoteLog remote
          ? remote.unreadableAt(offset, localStart)
          : null;
    }
  }

  /// How a copy in another log directory takes its log's place.
  public LogSwap swap() {
    return swap;
  }

  /// It lies elsewhere now. Under the guard.
  void relocate(HostedLog to) {
    hosted = to;
  }

  /// Whether this thread holds the guard, and must not wait.
  public boolean isGuarded() {
    return Thread.holdsLock(replica);
  }

  /// Produce requests that wait for their acknowledgement.
  public int waitingForAck() {
    synchronized (replica) {
      return replica.acks().size();
    }
  }

  /// Readers' subscriptions, and other requests that wait for it to change.
  public Watchers watchers() {
    return replica.watchers();
  }

  /// The state and the counters of this replica, for monitoring.
  public PartitionStatus status() {
    synchronized (replica) {
      return ReplicaStatus.of(replica);
    }
  }

  /// The log's size on disk where this replica leads, else -1. Unlike [#status] it makes no
  /// garbage.
  public long ledBytes() {
    synchronized (replica) {
      return replica.leader() != null && replica.isUsable() ? replica.log().size() : -1;
    }
  }

  @Override
  public TrafficTotals traffic() {
    synchronized (replica) {
      return replica.traffic().totals();
    }
  }

  @Override
  public String toString() {
    return topicPartition() + "@" + replica.brokerId();
  }
}

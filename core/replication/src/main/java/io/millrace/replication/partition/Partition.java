package io.millrace.replication.partition;

import io.millrace.directories.LogDirectories;
import io.millrace.log.Tierable;
import io.millrace.log.config.LogConfig;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogOwner;
import io.millrace.replication.policy.GuardedReplica;
import io.millrace.replication.remote.RemoteLog;
import io.millrace.replication.state.KnownLeader;
import io.millrace.replication.state.PartitionStatus;
import io.millrace.replication.state.ReplicaView;
import io.millrace.replication.traffic.TrafficBook;
import io.millrace.replication.traffic.TrafficTotals;
import io.millrace.replication.waiting.Watcher;
import io.millrace.replication.waiting.Watchers;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.WorkerShare;
import io.millrace.runtime.Workers;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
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
/// [Replica] has the state, and [Guard] is the way to it. Each kind of caller has its own part:
/// [Appends] for producers, [Following] for fetchers, [RoleTransitions] for the metadata, and so
/// on. Features take part through the topic's [io.millrace.replication.policy.PartitionPolicy],
/// [#inspect] and [#update].
///
/// Every method may be called from any thread. None waits longer than for a copy to the page cache.
public final class Partition implements LogOwner, TrafficBook.Source {

  /// The limit of [#maySoonLeadAgain]: longer than Kafka's heartbeat interval.
  public static final long REELECTION_NANOS = 3_000_000_000L;

  private final Guard guard;
  private final Replica replica;
  private final RoleTransitions transitions;
  private final Appends appends;
  private final Reads reads;
  private final Following following;
  private final Deletions deletions;
  private final LogSwap swap;
  private final PartitionCorruption corruption;
  private final LogRewrites rewrites;

  /// Created on demand, under the guard.
  private @Nullable Workers slowAppends;

  public Partition(
      TopicIdPartition id, int brokerId, HostedLog hosted, long highWatermark, ReplicaHost host) {
    this.replica = new Replica(this, id, brokerId, hosted, highWatermark, host);
    this.guard = replica.guard();
    var head = new HeadComparison(replica);
    this.corruption = new PartitionCorruption(replica);
    this.appends = new Appends(replica);
    this.reads = new Reads(replica, head);
    this.following = new Following(replica, head, corruption);
    this.transitions = new RoleTransitions(replica);
    this.deletions = new Deletions(replica);
    this.swap = new LogSwap(replica);
    this.rewrites = new LogRewrites(replica);
  }

  public Appends appends() {
    return appends;
  }

  public Following following() {
    return following;
  }

  public RoleTransitions transitions() {
    return transitions;
  }

  public Deletions deletions() {
    return deletions;
  }

  public LeaderFrames leaderFrames() {
    return replica.leaderFrames();
  }

  public FollowerFrames followerFrames() {
    return replica.followerFrames();
  }

  public PartitionCorruption corruption() {
    return corruption;
  }

  public LogRewrites rewrites() {
    return rewrites;
  }

  public LogComparison comparison() {
    return replica.comparison();
  }

  public LogSwap swap() {
    return swap;
  }

  public TopicIdPartition id() {
    return replica.id();
  }

  public TopicPartition topicPartition() {
    return replica.id().topicPartition();
  }

  /// Its log, and where it lies; another one after a move between log directories.
  public HostedLog hosted() {
    return replica.hosted();
  }

  public boolean isLeader() {
    return replica.isLeading();
  }

  public int leaderEpoch() {
    return (int) guard.inspectLong(replica -> replica.state().leaderEpoch());
  }

  /// The leader. It may be newer than the image that clients see.
  public KnownLeader knownLeader() {
    return guard.inspect(
        replica -> new KnownLeader(replica.state().leader(), replica.state().leaderEpoch()));
  }

  /// Whether a client that takes this follower for the leader may know newer metadata than it does:
  /// it is in sync, and has not led of late, which is what a client may have missed.
  public boolean maySoonLead() {
    return guard.inspect(replica -> replica.roles().maySoonLead());
  }

  /// Whether this broker has just been fenced, without a successor. Its next heartbeat ends that.
  public boolean maySoonLeadAgain() {
    return guard.inspect(replica -> replica.roles().maySoonLeadAgain());
  }

  @Override
  public long highWatermark() {
    return replica.highWatermark();
  }

  public long logEndOffset() {
    return guard.inspectLong(replica -> replica.log().logEndOffset());
  }

  /// How long whoever brought the last records should wait, because the disk is behind.
  public long appendWaitNanos() {
    return guard.inspectLong(replica -> replica.log().pace().waitNanos());
  }

  public long logStartOffset() {
    return guard.inspectLong(replica -> replica.log().logStartOffset());
  }

  public long lastStableOffset() {
    return guard.inspectLong(Replica::stableOffset);
  }

  /// Whether some acknowledgements wait for a sync.
  public boolean syncsBeforeAck() {
    return guard.inspect(Replica::syncsBeforeAck);
  }

  /// Whether the metadata has this replica in sync.
  public boolean isInSync() {
    return guard.inspect(replica -> replica.state().isInSync(replica.brokerId()));
  }

  /// The topic's settings. Takes no guard, so a concurrent change may not be visible yet.
  public LogConfig logConfig() {
    return replica.log().config();
  }

  /// The wall clock that appends use.
  public long nowMs() {
    return replica.log().nowMs();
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
    guard.runOnLog(step);
  }

  @Override
  public void makeDurable(LogStep step) throws IOException {
    guard.run(effects -> {
      if (replica.suspended().awaitNone() && replica.isUsable()) {
        step.run(replica.log());
        replica.markProgress();
        replica.advance(effects);
      }
    });
  }

  public DiskMonitor disk() {
    return replica.disk();
  }

  @Override
  public DiskMonitor.@Nullable Guard heldGuard() {
    return isGuarded() ? replica.suspended().current() : null;
  }

  /// Waits for all [SuspendedSteps]. Returns false on a connection loop if one hangs.
  public boolean awaitSteps() {
    return guard.inspect(replica -> replica.suspended().awaitNone());
  }

  /// Runs one append at a time on the directory's workers, so that postponed metadata and other
  /// steps get their turn in between.
  public Workers slowAppends(LogDirectories directories) {
    return guard.inspect(_ -> {
      if (slowAppends == null) {
        slowAppends =
            new WorkerShare(job -> directories.workers(hosted().directory()).execute(job), 1);
      }
      return slowAppends;
    });
  }

  /// A slow disk call has returned. Applies postponed metadata, and wakes fetches.
  public void afterDiskCall() {
    guard.afterDiskCall();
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
    return PartitionQuery.run(replica, currentLeaderEpoch, true, question);
  }

  /// The same question to a replica that need not lead, for tools that inspect a single broker.
  public PartitionQuery queryAnyReplica(int currentLeaderEpoch, PartitionQuery.Question question) {
    return PartitionQuery.run(replica, currentLeaderEpoch, false, question);
  }

  /// The replicas that a consumer could read `offset` from, the leader among them; none where this
  /// replica does not lead.
  public List<ReplicaView> replicasHolding(long offset) {
    return guard.inspect(replica ->
        replica.leader() instanceof LeaderReplica it ? it.replicasHolding(offset) : List.of());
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

  /// Whether this leader has found a follower too slow for the ISR, in that epoch or later.
  public boolean foundLagSince(int partitionEpoch) {
    return guard.inspect(replica -> replica.roles().laggedInEpoch() >= partitionEpoch);
  }

  /// Somebody could not use what was read at `offset`: it is looked at soon.
  public void suspect(long offset) {
    replica.host().suspect(this, offset);
  }

  /// Runs a feature's short function under the guard. It may change only its own attachment.
  public <T extends @Nullable Object> T inspect(Function<GuardedReplica, T> function) {
    return guard.inspect(replica -> function.apply(replica.view()));
  }

  /// Runs a feature's short step under the guard, and then its effects.
  public <T extends @Nullable Object> T update(Function<GuardedReplica, T> step) {
    return guard.update(_ -> step.apply(replica.view()));
  }

  /// See [io.millrace.replication.policy.HistoryRules#copiesUpstream].
  public boolean copiesUpstream() {
    return guard.inspect(replica -> replica.history().copiesUpstream());
  }

  /// Records from this offset on are not compacted.
  public long compactionLimit() {
    return guard.inspectLong(replica -> replica.history().compactionLimit(replica.view()));
  }

  /// See [GuardedReplica#tierable]. Call it within a [#query].
  public Tierable tierable() {
    Invariant.check(isGuarded(), "a log is used without its guard");
    return replica.log().tierable();
  }

  /// Where a leader epoch ends in this log. Call it within a [#query].
  public EpochEnd endOfEpoch(int epoch) {
    return replica.endOfEpoch(epoch);
  }

  /// Null unless the topic has remote storage, and this broker can read it.
  public @Nullable RemoteLog remoteLog() {
    return guard.<@Nullable RemoteLog>inspect(
        replica -> replica.policy().remote().remoteLog(replica.view()));
  }

  /// See [RemoteLog#unreadableAt]. Null for a local offset.
  public RemoteLog.@Nullable Range unreadableRemoteRange(long offset) {
    return guard.<RemoteLog.@Nullable Range>inspect(replica -> {
      long localStart = replica.log().localStartOffset();
      return offset >= replica.log().logStartOffset()
              && offset < localStart
              && remoteLog() instanceof RemoteLog remote
          ? remote.unreadableAt(offset, localStart)
          : null;
    });
  }

  /// Whether this thread holds the guard, and must not wait.
  public boolean isGuarded() {
    return Thread.holdsLock(guard);
  }

  /// Produce requests that wait for their acknowledgement.
  public int waitingForAck() {
    return (int) guard.inspectLong(replica -> replica.acks().size());
  }

  /// Readers' subscriptions, and other requests that wait for it to change.
  public Watchers watchers() {
    return replica.watchers();
  }

  /// The state and the counters of this replica, for monitoring.
  public PartitionStatus status() {
    return guard.inspect(ReplicaStatus::of);
  }

  /// The log's size on disk where this replica leads, else -1. Unlike [#status] it makes no
  /// garbage.
  public long ledBytes() {
    return guard.inspectLong(
        replica -> replica.leader() != null && replica.isUsable() ? replica.log().size() : -1);
  }

  @Override
  public TrafficTotals traffic() {
    return guard.inspect(replica -> replica.traffic().totals());
  }

  @Override
  public String toString() {
    return topicPartition() + "@" + replica.brokerId();
  }
}

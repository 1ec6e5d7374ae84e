package io.millrace.replication.fetcher;

import io.millrace.peer.PeerRequest;
import io.millrace.replication.fetcher.FetchSessionHandler.Key;
import io.millrace.replication.follower.FollowerPosition;
import io.millrace.replication.follower.ImpairedFetch;
import io.millrace.replication.frame.Fallback;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.waiting.ProgressWatcher;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Mailbox;
import io.millrace.runtime.PeriodicTask;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Replicates partitions from one leader, on one connection loop. Each partition begins with
/// ordinary Fetch, and moves to the [FrameFetcher] once its log matches the leader's.
/// [FollowedPartition] lists the states, and [PartitionResponses] handles what the leader returns.
///
/// A request acknowledges the previous responses, and ends the wait of a request that is parked at
/// the leader. With [io.millrace.replication.follower.Pipelining], each acknowledgement leaves as
/// soon as it is due, and the [FetchWindow] adds requests on long links. Without it, one request is
/// in flight, or two when a partition has been added, and all partitions wait while one syncs.
final class ReplicaFetcher implements LeaderConnection.Owner {

  /// The first version that carries the follower's broker epoch.
  private static final short OLDEST_FETCH = 15;

  /// The quota may have been raised meanwhile.
  private static final long MAX_THROTTLE_NANOS = 500_000_000L;

  private static final long TICK_MS = 1_000;
  private static final int JOIN_SLICE = 256;

  private final FetcherHost host;
  private final EventLoop loop;
  private final FetchMetrics metrics;
  private final boolean usesFrames;
  private final LeaderConnection connection;
  private final FetchPipeline pipeline;
  private final FetchSessionHandler session;
  private final FrameFetcher frames;
  private final PartitionResponses responses;
  private final FetchResponseReader reader = new FetchResponseReader();
  private final FollowerPosition position = new FollowerPosition();
  private final SyncWatcher syncWatcher;

  private final Map<Key, FollowedPartition> partitions = new LinkedHashMap<>();

  /// The partitions that are not in frames.
  private final Set<FollowedPartition> ordinary = new LinkedHashSet<>();

  /// The partitions whose position the session lacks.
  private final Set<FollowedPartition> pending = new LinkedHashSet<>();

  private final PeriodicTask ticks = new PeriodicTask(TICK_MS, this::onTick);
  private boolean closed;

  /// @param inSync whether its partitions are in the ISR, which frames require
  ReplicaFetcher(
      FetcherHost host, int leader, EventLoop loop, FetchMetrics metrics, boolean inSync) {
    this.host = host;
    this.loop = loop;
    this.metrics = metrics;
    this.usesFrames = inSync && host.settings().usesFrames();
    this.connection = new LeaderConnection(host, leader, loop, metrics, "fetching", this);
    this.pipeline = connection.pipeline();
    this.session = new FetchSessionHandler(host.settings().pipelining());
    this.frames = new FrameFetcher(host, leader, loop, metrics, this);
    this.responses = new PartitionResponses(host, loop, this, connection);
    this.syncWatcher = new SyncWatcher(new Mailbox(loop, () -> {}));
  }

  /// The loop on which all other methods must be called.
  EventLoop loop() {
    return loop;
  }

  /// Replaces partitions that it has in another leader epoch.
  void addPartitions(List<FollowedPartition> added) {
    disconnectIfLeaderRestarted();
    if (partitions.isEmpty()) {
      connection.verifyIfOld();
    }
    connection.onPartitionsChanged();
    for (FollowedPartition followed : added) {
      FollowedPartition replaced = partitions.get(followed.key);
      if (replaced != null) {
        remove(replaced);
      }
      partitions.put(followed.key, followed);
      ordinary.add(followed);
      pending.add(followed);
    }
    maybeFetch(true);
    frames.maybeSend();
  }

  /// Does nothing if the partition has a later leader epoch by now.
  void removePartition(Key key, int leaderEpoch) {
    FollowedPartition followed = partitions.get(key);
    if (followed != null && followed.leaderEpoch <= leaderEpoch) {
      remove(followed);
      connection.onPartitionsChanged();
      // The others may have waited for its sync.
      maybeFetch(false);
      frames.maybeSend();
    }
    if (partitions.isEmpty() && followed != null) {
      disconnect();
    }
  }

  /// Connects to a broker that may lead next.
  void connect() {
    if (!closed && partitions.isEmpty()) {
      disconnectIfLeaderRestarted();
      connection.connect();
    }
  }

  void close() {
    closed = true;
    List.copyOf(partitions.values()).forEach(this::remove);
    disconnect();
  }

  private void disconnect() {
    connection.disconnect();
    frames.close();
  }

  private void disconnectIfLeaderRestarted() {
    connection.disconnectIfLeaderRestarted();
    frames.disconnectIfLeaderRestarted();
  }

  // Transitions of a partition.

  boolean isCurrent(FollowedPartition followed) {
    return partitions.get(followed.key) == followed;
  }

  void setFailed(FollowedPartition followed, boolean failed) {
    if (followed.failed != failed) {
      followed.failed = failed;
      metrics.failedPartitions.addAndGet(failed ? 1 : -1);
    }
  }

  void remove(FollowedPartition followed) {
    setFailed(followed, false);
    partitions.remove(followed.key);
    leaveOrdinaryFetch(followed);
    if (followed.framed != null) {
      frames.leave(followed.framed, Fallback.ROLE_CHANGED);
    }
  }

  private void leaveOrdinaryFetch(FollowedPartition followed) {
    ordinary.remove(followed);
    pending.remove(followed);
    stopWatching(followed);
    forget(followed);
  }

  private void forget(FollowedPartition followed) {
    followed.mayJoinFrames = false;
    if (followed.inSession) {
      followed.inSession = false;
      session.forget(followed.key);
    }
  }

  /// The partition has a new position to acknowledge.
  void onProgress(FollowedPartition followed) {
    // A sync in progress does not cover the new records: the next watch requests another.
    stopWatching(followed);
    pending.add(followed);
  }

  /// Ignores the responses in flight, and reads again from the log end.
  void restart(FollowedPartition followed) {
    forget(followed);
    pending.add(followed);
  }

  /// Leaves the partition out of requests until [#resume].
  void delay(FollowedPartition followed) {
    followed.delayed = true;
    pending.remove(followed);
    forget(followed);
  }

  void delay(FollowedPartition followed, long nanos) {
    delay(List.of(followed), nanos);
  }

  void delay(List<FollowedPartition> delayed, long nanos) {
    delayed.forEach(this::delay);
    loop.schedule(
        nanos,
        () -> {
          delayed.forEach(this::resume);
          maybeFetch(true);
        });
  }

  void backOff(FollowedPartition followed) {
    delay(followed, host.settings().backoffNanos(++followed.failures));
  }

  void resume(FollowedPartition followed) {
    if (isCurrent(followed)) {
      followed.delayed = false;
      pending.add(followed);
    }
  }

  // Frames.

  void maybeJoinFrames(FollowedPartition followed, long nowNanos) {
    if (!usesFrames || frames.isUnsupported()) {
      return;
    }
    if (followed.isJoinDue(nowNanos) && frames.join(followed, nowNanos)) {
      leaveOrdinaryFetch(followed);
    }
    ticks.start(loop);
  }

  /// Tries all partitions, since idle ones get no response that would make them join.
  void joinFrames() {
    joinFrames(List.copyOf(ordinary).iterator());
  }

  private void joinFrames(Iterator<FollowedPartition> candidates) {
    long nowNanos = nanos();
    for (int n = 0; n < JOIN_SLICE && candidates.hasNext(); n++) {
      maybeJoinFrames(candidates.next(), nowNanos);
    }
    maybeFetch(false);
    if (candidates.hasNext()) {
      loop.executeAfterPoll(() -> {
        joinFrames(candidates);
        frames.maybeSend();
      });
    }
  }

  private void onTick() {
    if (partitions.isEmpty() || frames.isUnsupported()) {
      ticks.stop();
      return;
    }
    joinFrames();
    frames.maybeSend();
    if (frames.isOpen()) {
      // A failover must not wait for a new connection.
      connection.keepAlive();
    }
  }

  /// The partitions must not wait for a second timeout on the other connection.
  void onFramesDisconnect() {
    connection.failIfStale();
  }

  void onFallback(FollowedPartition followed) {
    followed.backOffJoin(nanos());
    ordinary.add(followed);
    pending.add(followed);
  }

  // Requests.

  @Override
  public void maybeSend() {
    maybeFetch(false);
  }

  /// Sends the next request if one is due.
  ///
  /// @param urgent whether it may follow a parked request without pipelining
  void maybeFetch(boolean urgent) {
    boolean pipelined = session.isPipelined();
    int inFlight = pipeline.inFlight();
    int maxInFlight = pipelined ? pipeline.window().maxInFlight() : urgent ? 2 : 1;
    if (closed
        || connection.isBackingOff()
        || connection.isBetweenSlices()
        || inFlight >= maxInFlight) {
      return;
    }
    long brokerEpoch = host.brokerEpoch();
    if (brokerEpoch < 0) {
      connection.backOff(host.settings().backoffNanos(1));
      return;
    }
    boolean syncing = addPendingToSession();
    // The leader ends a session when its last partitions have moved to frames.
    boolean endsSession =
        ordinary.isEmpty() && !partitions.isEmpty() && session.hasId() && session.hasChanges();
    if ((syncing && !pipelined) || (session.isEmpty() && !endsSession)) {
      return;
    }
    if (inFlight == 0) {
      send(brokerEpoch, responses.pacer.maxResponseBytes());
    } else if (session.hasId()
        && (session.hasChanges() || (pipelined && pipeline.isPacedRequestDue()))) {
      int maxBytes = pipelined ? pipeline.window().requestBytes() : Integer.MAX_VALUE;
      send(brokerEpoch, maxBytes);
    }
    if (session.isPipelined()) {
      pipeline.schedulePacedRequest();
    }
  }

  /// The request that opens the session does not wait, because no other can follow it.
  private void send(long brokerEpoch, int maxBytes) {
    ReplicationSettings settings = host.settings();
    int maxWaitMs = session.isOpening() ? 0 : settings.fetchWaitMaxMs();
    if (session.isRequestFull()) {
      loop.executeAfterPoll(this::maybeSend);
    }
    FetchRequestData request =
        session
            .nextRequest()
            .setReplicaState(
                new ReplicaState().setReplicaId(host.brokerId()).setReplicaEpoch(brokerEpoch))
            .setMaxWaitMs(maxWaitMs)
            .setMinBytes(settings.fetchMinBytes())
            .setMaxBytes(Math.min(maxBytes, settings.fetchResponseMaxBytes()));
    connection.send(
        new PeerRequest(ApiKeys.FETCH, OLDEST_FETCH, ApiKeys.FETCH.latestVersion(), _ -> request));
  }

  /// @return whether a partition waits for a sync
  private boolean addPendingToSession() {
    boolean syncing = false;
    for (FollowedPartition followed : List.copyOf(pending)) {
      if (session.isRequestFull()) {
        break;
      }
      if (followed.delayed) {
        continue;
      }
      switch (followed.partition.following().position(followed.leaderEpoch, position)) {
        case READY -> {
          pending.remove(followed);
          stopWatching(followed);
          if (!delayIfThrottled(followed)) {
            addToSession(followed, pipeline.inFlight() > 0 && isStreaming(followed));
          }
        }
        case SYNCING -> {
          syncing = true;
          watchSync(followed);
          if (isStreaming(followed)
              && !delayIfThrottled(followed)
              && position.fetchOffset >= followed.fetchOffset) {
            addToSession(followed, true);
          }
        }
        case LATER -> backOff(followed);
        case GONE -> remove(followed);
      }
    }
    return syncing;
  }

  /// Only a replica that is catching up waits for the quota (KIP-73).
  private boolean delayIfThrottled(FollowedPartition followed) {
    followed.throttle = position.throttle;
    followed.inSync = position.inSync;
    followed.yields = position.yields;
    long delayNanos = followed.isCatchingUp() ? followed.throttle.delayNanos() : 0;
    if (delayNanos > 0) {
      delay(followed, Math.min(delayNanos, MAX_THROTTLE_NANOS));
    }
    return delayNanos > 0;
  }

  /// Whether the leader sends this partition's batches without waiting for acknowledgements.
  private boolean isStreaming(FollowedPartition followed) {
    return session.isPipelined()
        && followed.inSession
        && followed.restartedIn < pipeline.nextRequestNumber();
  }

  /// @param continues whether to acknowledge only, without restarting the read
  private void addToSession(FollowedPartition followed, boolean continues) {
    if (followed.inSession
        && followed.fetchOffset == position.fetchOffset
        && followed.lastFetchedEpoch == position.lastFetchedEpoch
        && followed.logStartOffset == position.logStartOffset) {
      return;
    }
    followed.inSession = true;
    followed.fetchOffset = position.fetchOffset;
    followed.lastFetchedEpoch = position.lastFetchedEpoch;
    followed.logStartOffset = position.logStartOffset;
    if (!continues) {
      followed.restartedIn = pipeline.nextRequestNumber();
      followed.continued = false;
    }
    int maxBytes = position.paused ? ImpairedFetch.PAUSED_BYTES : host.settings().fetchMaxBytes();
    session.add(
        followed.key,
        new FetchRequestData.FetchPartition()
            .setCurrentLeaderEpoch(followed.leaderEpoch)
            .setFetchOffset(position.fetchOffset)
            .setLastFetchedEpoch(position.lastFetchedEpoch)
            .setLogStartOffset(position.logStartOffset)
            .setPartitionMaxBytes(maxBytes),
        continues);
  }

  @Override
  public boolean onResponse(long requestNumber, ByteBuffer body) {
    reader.open(body);
    return processSlice(requestNumber, body, false);
  }

  /// An urgent request may have been held back between the slices.
  @Override
  public boolean onNextSlice(long requestNumber, ByteBuffer body) {
    return processSlice(requestNumber, body, true);
  }

  private boolean processSlice(long requestNumber, ByteBuffer body, boolean urgent) {
    FetchResponseReader.Sink sink =
        (fetched, response) -> {
          FollowedPartition followed = find(fetched.topicId, fetched.index, requestNumber);
          if (followed != null) {
            responses.process(followed, fetched, response);
          }
        };
    if (!reader.readSlice(body, LeaderConnection.SLICE, sink)) {
      return false;
    }
    responses.afterResponse(ordinary);
    switch (reader.error()) {
      case NONE -> {
        connection.onSuccess(reader.heldNanos());
        if (!session.onResponse(reader)) {
          resetSession();
        }
      }
      case FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH, FETCH_SESSION_TOPIC_ID_ERROR ->
          resetSession();
      default -> connection.fail(reader.error().name());
    }
    maybeFetch(urgent);
    frames.maybeSend();
    return true;
  }

  /// Null unless the response is about the partition's current position.
  private @Nullable FollowedPartition find(Uuid topicId, int index, long requestNumber) {
    FollowedPartition followed = partitions.get(new Key(topicId, index));
    return followed != null && followed.inSession && followed.restartedIn <= requestNumber
        ? followed
        : null;
  }

  @Override
  public void onDisconnect() {
    resetSession();
    frames.onLeaderDisconnect();
  }

  /// The next request is a full one.
  private void resetSession() {
    session.reset();
    for (FollowedPartition followed : ordinary) {
      followed.inSession = false;
      pending.add(followed);
    }
  }

  private void watchSync(FollowedPartition followed) {
    if (!followed.awaitsSync) {
      followed.awaitsSync = true;
      followed.partition.watch(syncWatcher, position.progress);
      followed.partition.following().requestSync();
    }
  }

  private void stopWatching(FollowedPartition followed) {
    if (followed.awaitsSync) {
      followed.awaitsSync = false;
      followed.partition.unwatch(syncWatcher);
    }
  }

  private long nanos() {
    return host.world().clock().nanos();
  }

  private final class SyncWatcher extends ProgressWatcher {

    SyncWatcher(Mailbox mailbox) {
      super(mailbox);
    }

    @Override
    protected void onProgress() {
      maybeFetch(true);
    }
  }
}

package io.millrace.replication.fetcher;

import io.millrace.log.epoch.EpochEnd;
import io.millrace.metadata.peer.PeerConnection;
import io.millrace.metadata.peer.PeerFailure;
import io.millrace.metadata.peer.PeerRequest;
import io.millrace.metadata.peer.ResponseHandler;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.follower.FetchedOutcome;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.follower.FollowerPosition;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.waiting.ProgressWatcher;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Mailbox;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches what this broker follows on one other broker, over one connection, and hands it to the
/// partitions. Belongs to one connection loop: records go from the receive buffer to the log there.
///
/// A request acknowledges what was fetched before, and ends the wait of a request that is parked at
/// the leader. With [io.millrace.replication.follower.Pipelining], each acknowledgement leaves as
/// soon as it is due, the [FetchWindow] adds requests on long links, and records arrive while
/// earlier ones are synced.
///
/// Without it, one request is in flight, or two when a partition has a new leader. The whole
/// fetcher then waits while a partition syncs; such partitions have their own fetchers
/// ([ReplicaFetchers]).
final class ReplicaFetcher {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetcher.class);

  /// The first version that carries the follower's broker epoch.
  private static final short OLDEST_FETCH = 15;

  private static final long FIRST_PAUSE_MS = 10;

  /// While the leader and this broker do not agree yet who leads: the metadata is on its way to one
  /// of them, and nothing is committed until it is there. So often, then as for other errors.
  private static final long SOON_MS = 3;

  private static final int SOON = 4;

  /// The limit may have been lifted meanwhile.
  private static final long MAX_THROTTLE_NANOS = 500_000_000L;

  private final FetcherHost host;
  private final int source;
  private final EventLoop loop;
  private final FetchMetrics metrics;
  private final ReplicationSettings settings;
  private final FetcherSession session;
  private final Map<FollowedPartition.Key, FollowedPartition> followed = new LinkedHashMap<>();
  private final Set<FollowedPartition> dirty = new LinkedHashSet<>();
  private final FetchResponseReader reader = new FetchResponseReader();
  private final FollowerPosition position = new FollowerPosition();
  private final DiskWaits diskWaits = new DiskWaits(this::holdFor);
  private final FetchWindow window = new FetchWindow();
  private final SyncWatch syncs;
  private final SlowDiskAppends slowAppends;

  private @Nullable PeerConnection connection;
  private FetcherHost.@Nullable Address connectedTo;

  /// Counts requests; the connection's failure makes those under way void.
  private long requests;

  private int underWay;
  private int failures;
  private boolean pausing;
  private boolean pacing;
  private boolean closed;

  /// @param source the broker that leads
  ReplicaFetcher(FetcherHost host, int source, EventLoop loop, FetchMetrics metrics) {
    this.metrics = metrics;
    this.host = host;
    this.source = source;
    this.loop = loop;
    this.settings = host.settings();
    this.slowAppends = new SlowDiskAppends(host, loop);
    this.session = new FetcherSession(settings, host.brokerId());
    this.syncs = new SyncWatch(new Mailbox(loop, () -> {}));
  }

  EventLoop loop() {
    return loop;
  }

  /// On the loop.
  void follow(List<FollowedPartition> more) {
    leaveFormerProcess();
    for (FollowedPartition next : more) {
      FollowedPartition before = followed.put(next.key, next);
      if (before != null) {
        drop(before);
      }
      dirty.add(next);
    }
    fetch(true);
  }

  /// A connection to a process that lost its power looks whole, as long as nothing is sent. One to
  /// the process before this one is not waited for.
  private void leaveFormerProcess() {
    if (connection != null && !Objects.equals(connectedTo, host.addressOf(source))) {
      disconnect();
    }
  }

  /// Connects though there is nothing to fetch yet. On the loop.
  void connect() {
    if (closed || !followed.isEmpty()) {
      return;
    }
    leaveFormerProcess();
    PeerConnection to = connected();
    if (to != null) {
      to.connect();
    }
  }

  /// On the loop. Does nothing when it is followed in a later epoch by now.
  void unfollow(FollowedPartition.Key key, int leaderEpoch) {
    FollowedPartition gone = followed.get(key);
    if (gone != null && gone.leaderEpoch <= leaderEpoch) {
      followed.remove(key);
      drop(gone);
      if (followed.isEmpty()) {
        disconnect();
      } else {
        // The others may have waited for it to be synced.
        fetch(false);
      }
    }
  }

  /// On the loop.
  void close() {
    closed = true;
    followed.values().forEach(this::unwatch);
    followed.clear();
    dirty.clear();
    disconnect();
  }

  private void drop(FollowedPartition gone) {
    dirty.remove(gone);
    unwatch(gone);
    forget(gone);
  }

  private void forget(FollowedPartition one) {
    if (one.inSession) {
      one.inSession = false;
      session.forget(one.key);
    }
  }

  /// Ignores the responses in flight, and reads again from the log end.
  private void restart(FollowedPartition one) {
    forget(one);
    dirty.add(one);
  }

  private boolean isCurrent(FollowedPartition one) {
    return followed.get(one.key) == one;
  }

  /// Sends the next request, if the time has come.
  ///
  /// @param urgent whether it may follow on a parked one
  private void fetch(boolean urgent) {
    boolean pipelined = session.isPipelined();
    int maxInFlight = pipelined ? window.maxInFlight() : urgent ? 2 : 1;
    if (closed || pausing || underWay >= maxInFlight) {
      return;
    }
    long brokerEpoch = host.brokerEpoch();
    if (brokerEpoch < 0) {
      pause(FIRST_PAUSE_MS);
      return;
    }
    boolean syncing = nameDirty();
    if ((syncing && !pipelined) || session.isEmpty()) {
      return;
    }
    if (underWay == 0) {
      send(session.next(brokerEpoch, Integer.MAX_VALUE));
    } else if (session.mayFollowOn() && (session.hasNews() || pacingDelayNanos() == 0)) {
      send(session.next(brokerEpoch, pipelined ? window.requestBytes() : Integer.MAX_VALUE));
    }
    schedulePacedFetch();
  }

  private long pacingDelayNanos() {
    return session.isPipelined() ? window.delayNanos(underWay, nanos()) : -1;
  }

  private void schedulePacedFetch() {
    long delay = pacing ? -1 : pacingDelayNanos();
    if (delay >= 0) {
      pacing = true;
      loop.schedule(
          delay,
          () -> {
            pacing = false;
            fetch(false);
          });
    }
  }

  private long nanos() {
    return host.world().clock().nanos();
  }

  /// @return whether a partition must be synced before anything is acknowledged
  private boolean nameDirty() {
    boolean syncing = false;
    for (FollowedPartition one : List.copyOf(dirty)) {
      if (one.held) {
        continue;
      }
      switch (one.partition.position(one.leaderEpoch, position)) {
        case READY -> {
          dirty.remove(one);
          unwatch(one);
          if (!mustWait(one)) {
            name(one, underWay > 0 && isStreaming(one));
          }
        }
        case SYNCING -> {
          syncing = true;
          watch(one);
          if (isStreaming(one) && !mustWait(one) && position.fetchOffset >= one.sentOffset) {
            name(one, true);
          }
        }
        case LATER -> retryLater(one);
        case GONE -> {
          followed.remove(one.key);
          drop(one);
        }
      }
    }
    return syncing;
  }

  /// Holds a replica that catches up while this broker has fetched as much as it may (KIP-73).
  private boolean mustWait(FollowedPartition one) {
    one.throttle = position.throttle;
    one.inSync = position.inSync;
    long delay = one.isCatchingUp() ? one.throttle.delayNanos() : 0;
    if (delay > 0) {
      holdFor(List.of(one), Math.min(delay, MAX_THROTTLE_NANOS));
    }
    return delay > 0;
  }

  /// Whether the leader sends this partition's batches without waiting for acknowledgements.
  private boolean isStreaming(FollowedPartition one) {
    return session.isPipelined() && one.inSession && one.sentIn < requests;
  }

  /// @param continues whether to acknowledge only, without a restart of reading
  private void name(FollowedPartition one, boolean continues) {
    if (one.inSession
        && one.sentOffset == position.fetchOffset
        && one.sentLastEpoch == position.lastFetchedEpoch
        && one.sentLogStart == position.logStartOffset) {
      return;
    }
    one.inSession = true;
    one.sentOffset = position.fetchOffset;
    one.sentLastEpoch = position.lastFetchedEpoch;
    one.sentLogStart = position.logStartOffset;
    if (!continues) {
      one.sentIn = requests;
      one.continued = false;
    }
    session.name(one, position, continues);
  }

  private void send(FetchRequestData request) {
    PeerConnection to = connected();
    if (to == null) {
      onFailure(requests, "its address is not known");
      return;
    }
    long number = requests++;
    underWay++;
    FetchWindow.Sent sent = window.onRequest(nanos());
    to.send(
        new PeerRequest(ApiKeys.FETCH, OLDEST_FETCH, ApiKeys.FETCH.latestVersion(), _ -> request),
        settings.socketTimeoutMs(),
        new ResponseHandler() {
          @Override
          public void onResponse(short version, ByteBuffer body) {
            if (to == connection) {
              underWay--;
              metrics.responses.increment();
              onFetched(number, sent, body);
            }
          }

          @Override
          public void onFailure(PeerFailure failure) {
            if (to == connection) {
              ReplicaFetcher.this.onFailure(number, failure.toString());
            }
          }
        });
  }

  private @Nullable PeerConnection connected() {
    PeerConnection known = connection;
    if (known == null) {
      connectedTo = host.addressOf(source);
      known = host.connectionTo(source, loop, "replica-fetcher-", FetchWindow.MAX_IN_FLIGHT + 1);
      connection = known;
      if (known != null) {
        known.preferFastTls();
      }
    }
    return known;
  }

  private void disconnect() {
    PeerConnection old = connection;
    connection = null;
    underWay = 0;
    if (old != null) {
      old.close();
    }
    startOver();
  }

  /// The leader has no session of ours: everything is named again.
  private void startOver() {
    session.reset();
    for (FollowedPartition one : followed.values()) {
      one.inSession = false;
      dirty.add(one);
    }
  }

  private void onFailure(long number, String reason) {
    if (failures++ == 0) {
      LOG.info("fetching from broker {} fails (request {}): {}", source, number, reason);
    }
    disconnect();
    pause(backoffMs(failures));
  }

  private long backoffMs(int failed) {
    return Math.min(settings.fetchBackoffMs(), FIRST_PAUSE_MS << Math.min(10, failed - 1));
  }

  private void pause(long ms) {
    pausing = true;
    loop.schedule(
        ms * 1_000_000L,
        () -> {
          pausing = false;
          fetch(false);
        });
  }

  private void onFetched(long number, FetchWindow.Sent sent, ByteBuffer body) {
    long receivedNanos = nanos();
    int bytes = body.remaining();
    reader.read(body, (fetched, response) -> onFetched(number, fetched, response));
    diskWaits.onResponseRead(followed.values());
    switch (reader.error()) {
      case NONE -> {
        failures = 0;
        boolean pipelined = reader.heldNanos() >= 0;
        if (pipelined) {
          window.onResponse(sent, reader.heldNanos(), bytes, receivedNanos);
          metrics.roundTripNanos = window.roundTripNanos();
        }
        if (session.onAnswer(reader.sessionId(), pipelined)) {
          startOver();
        }
      }
      case FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH, FETCH_SESSION_TOPIC_ID_ERROR ->
          startOver();
      default -> {
        onFailure(number, reader.error().name());
        return;
      }
    }
    fetch(false);
  }

  private void onFetched(long number, FetchedPartition fetched, ByteBuffer response) {
    FollowedPartition one = followed.get(new FollowedPartition.Key(fetched.topicId, fetched.index));
    if (one == null || !one.inSession || one.held || one.sentIn > number) {
      return;
    }
    boolean outOfRange =
        fetched.error == Errors.OFFSET_OUT_OF_RANGE
            || fetched.error == Errors.OFFSET_MOVED_TO_TIERED_STORAGE;
    if (one.continued && (outOfRange || fetched.divergingEpoch >= 0)) {
      // It may refer to an earlier acknowledgement. Only a response about the log end may truncate.
      restart(one);
    } else if (outOfRange) {
      askOffsets(one, fetched.error);
    } else if (fetched.error != Errors.NONE) {
      LOG.debug("{}: broker {} returned {}", one.partition, source, fetched.error);
      if (isTransient(fetched.error) && ++one.disagreements <= SOON) {
        holdFor(List.of(one), SOON_MS * 1_000_000L);
      } else {
        retryLater(one);
      }
    } else if (fetched.divergingEpoch >= 0) {
      cut(
          one,
          new CutPoint.Diverged(
              one.sentOffset,
              one.sentLastEpoch,
              new EpochEnd(fetched.divergingEpoch, fetched.divergingEndOffset)));
    } else {
      append(one, fetched, response);
    }
  }

  private void append(FollowedPartition one, FetchedPartition fetched, ByteBuffer response) {
    long offset = fetched.readOffset >= 0 ? fetched.readOffset : one.sentOffset;
    if (fetched.recordsLength > 0
        && one.partition.disk().isSlow()
        && slowAppends.canCopy(fetched.recordsLength)) {
      appendOnWorker(one, offset, fetched, response);
    } else {
      onOutcome(
          one,
          offset,
          one.partition.onFetched(one.leaderEpoch, offset, fetched, response),
          fetched,
          response);
    }
  }

  private void appendOnWorker(
      FollowedPartition one, long offset, FetchedPartition fetched, ByteBuffer response) {
    SlowDiskAppends.Completion resume =
        (outcome, copy, records) -> {
          if (isCurrent(one)) {
            one.held = false;
            dirty.add(one);
            onOutcome(one, offset, outcome, copy, records);
            fetch(true);
          }
        };
    if (slowAppends.submit(one, offset, fetched, response, resume)) {
      hold(one);
    } else {
      retryLater(one);
    }
  }

  private void onOutcome(
      FollowedPartition one,
      long offset,
      FetchedOutcome outcome,
      FetchedPartition fetched,
      ByteBuffer response) {
    switch (outcome) {
      case TAKEN -> onAppended(one, fetched);
      case STALE -> restart(one);
      case SPANS_START -> cut(one, CutPoint.Within.firstOf(offset, fetched, response));
      case COPY_AGAIN -> cut(one, new CutPoint.LeaderEndsBelow(offset, fetched.logStartOffset));
      case REFILLS -> cut(one, CutPoint.Refill.of(offset, fetched, response));
      case UNLIKE -> cut(one, new CutPoint.Unlike(offset));
      case REFUSED -> retryLater(one);
      case FAILED -> {
        followed.remove(one.key);
        drop(one);
      }
    }
  }

  private void onAppended(FollowedPartition one, FetchedPartition fetched) {
    long end = one.partition.logEndOffset();
    one.failures = 0;
    one.disagreements = 0;
    one.caughtUp = end >= fetched.highWatermark;
    one.throttle.record(fetched.recordsLength);
    if (fetched.recordsLength > 0 || fetched.logStartOffset > one.sentLogStart) {
      // A sync that is under way does not cover this response: the next watch requests another.
      unwatch(one);
      dirty.add(one);
    }
    if (fetched.recordsLength == 0) {
      return;
    }
    if (fetched.readOffset >= 0) {
      one.continued = true;
      if (end != fetched.nextOffset) {
        restart(one);
      } else if (!(one.throttle.applies() && one.isCatchingUp())) {
        window.onRecords(nanos());
      }
    }
    diskWaits.onAppended(one, one.partition.appendWaitNanos());
  }

  /// Whether the error says that the leader may not know yet that it leads. That the epoch is over
  /// is no such error: what this broker waits for then is metadata, and asking again wins nothing.
  private static boolean isTransient(Errors error) {
    return switch (error) {
      case NOT_LEADER_OR_FOLLOWER,
          UNKNOWN_LEADER_EPOCH,
          UNKNOWN_TOPIC_ID,
          UNKNOWN_TOPIC_OR_PARTITION ->
          true;
      default -> false;
    };
  }

  private void hold(FollowedPartition one) {
    one.held = true;
    dirty.remove(one);
    forget(one);
  }

  private void holdFor(List<FollowedPartition> some, long nanos) {
    some.forEach(this::hold);
    loop.schedule(nanos, () -> release(some));
  }

  private void release(List<FollowedPartition> some) {
    List<FollowedPartition> current = some.stream().filter(this::isCurrent).toList();
    for (FollowedPartition one : current) {
      one.held = false;
      dirty.add(one);
    }
    if (!current.isEmpty()) {
      fetch(true);
    }
  }

  private void retryLater(FollowedPartition one) {
    one.failures++;
    holdFor(List.of(one), backoffMs(one.failures) * 1_000_000L);
  }

  private void cut(FollowedPartition one, CutPoint point) {
    hold(one);
    host.world()
        .workers()
        .execute(() -> {
          one.partition.cut(one.leaderEpoch, point);
          loop.execute(() -> release(List.of(one)));
        });
  }

  /// The leader has nothing on disk at the offset.
  private void askOffsets(FollowedPartition one, Errors error) {
    PeerConnection to = connection;
    hold(one);
    if (to != null) {
      new LeaderOffsets(host, loop, to, one, point -> cut(one, point), () -> retryLater(one))
          .findCut(error);
    }
  }

  private void watch(FollowedPartition one) {
    if (!one.watched) {
      one.watched = true;
      one.partition.watch(syncs, position.progress);
      one.partition.requestSync();
    }
  }

  private void unwatch(FollowedPartition one) {
    if (one.watched) {
      one.watched = false;
      one.partition.unwatch(syncs);
    }
  }

  /// Told when partitions that are being synced move on.
  private final class SyncWatch extends ProgressWatcher {

    SyncWatch(Mailbox mailbox) {
      super(mailbox);
    }

    @Override
    protected void onProgress() {
      fetch(true);
    }
  }

  /// For tests and messages: the partitions fetched here.
  List<FollowedPartition> followed() {
    return new ArrayList<>(followed.values());
  }
}

package io.millrace.replication.session;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A broker's cache of fetch sessions (KIP-227), bounded by memory and optionally by slots.
///
/// A consumer evicts only a session that has been idle for two minutes. A follower uses no slot,
/// evicts any consumer, and is never evicted. A request that finds no room gets no session. A
/// session expires when it has been idle for two minutes and has no connection.
///
/// Thread-safe. A request takes the monitor only to create, resize or close a session, in a time
/// that does not depend on the number of sessions. A session's monitor may be taken inside it.
public final class FetchSessions {

  /// Kafka's `FetchSessionCache` eviction time.
  static final long IDLE_NANOS = 120_000_000_000L;

  /// How many sessions a request examines for one that is idle. The next request continues there.
  private static final int EVICTION_CANDIDATES = 8;

  /// @param slots for consumers; 0 disables all sessions
  /// @param heapBytes for all sessions. Connections without one may keep half as much in addition
  /// @param refreshNanos how long a partition may go unchecked in a session that needs refreshing
  public record Limits(int slots, long heapBytes, long refreshNanos) {}

  /// A consumer's fetch offset in one partition.
  ///
  /// @param idleNanos since its last request
  /// @param withheldNanos since a response was last withheld for its quota; -1 if none was
  public record Position(PartitionKey key, long offset, long idleNanos, long withheldNanos) {}

  private final Clock clock;
  private final EventLoop expiryLoop;
  private final Limits limits;
  private final RandomGenerator random;

  /// Read without the monitor.
  private final Map<Integer, FetchSession> byId = new ConcurrentHashMap<>();

  private final Pool followers = new Pool();
  private final Pool consumers = new Pool();
  private final AtomicLong privateBytes = new AtomicLong();
  private long evictions;
  private boolean expiryScheduled;

  private static final class Pool {
    /// The next candidate for eviction comes first.
    final LinkedHashMap<Integer, FetchSession> sessions = new LinkedHashMap<>();

    long bytes;
  }

  public FetchSessions(Clock clock, EventLoop expiryLoop, Limits limits, RandomGenerator random) {
    this.clock = clock;
    this.expiryLoop = expiryLoop;
    this.limits = limits;
    this.random = random;
  }

  /// How many partitions of a request or session fit in so much heap.
  public static long partitionsIn(long heapBytes) {
    return heapBytes / PartitionSet.PARTITION_BYTES;
  }

  public Clock clock() {
    return clock;
  }

  FetchSession newSession() {
    return new FetchSession(limits.refreshNanos());
  }

  @Nullable FetchSession find(int id) {
    return byId.get(id);
  }

  /// Gives a session that the caller holds an id, if there is room.
  synchronized boolean add(FetchSession session, boolean follower, long nowNanos) {
    if (limits.slots() == 0 || !makeRoom(follower, 1, session.heapBytes(), nowNanos)) {
      return false;
    }
    int id;
    do {
      id = 1 + random.nextInt(Integer.MAX_VALUE - 1);
    } while (byId.containsKey(id));
    register(session, id, follower, session.heapBytes());
    scheduleExpiry();
    return true;
  }

  /// Gives `copy` the id and the reservation of the session that it supersedes.
  synchronized void replace(FetchSession superseded, FetchSession copy) {
    if (isCached(superseded)) {
      remove(superseded);
      register(copy, superseded.id, superseded.ofFollower, superseded.reservedBytes);
    }
  }

  /// Adjusts the reservation of a session that the caller holds. It shrinks only by half or more,
  /// because Java consumers forget and add partitions all the time.
  ///
  /// @return false if the session has no room
  boolean resize(FetchSession session, long nowNanos) {
    long bytes = session.heapBytes();
    if (bytes <= session.reservedBytes && bytes > session.reservedBytes / 2) {
      return true;
    }
    synchronized (this) {
      long growth = bytes - session.reservedBytes;
      if (!isCached(session)
          || !makeRoom(session.ofFollower, 0, growth, nowNanos)
          || !isCached(session)) {
        return false;
      }
      poolOf(session).bytes += growth;
      session.reservedBytes = bytes;
      return true;
    }
  }

  /// Closes a session, whether or not it is in the cache.
  synchronized void remove(FetchSession session) {
    if (isCached(session)) {
      byId.remove(session.id);
      poolOf(session).sessions.remove(session.id);
      poolOf(session).bytes -= session.reservedBytes;
    }
    session.close();
  }

  /// Changes the memory that connections without a session keep between requests.
  ///
  /// @return false if there is no room, and nothing has changed
  boolean reservePrivate(long growth) {
    if (privateBytes.addAndGet(growth) > limits.heapBytes() / 2 && growth > 0) {
      privateBytes.addAndGet(-growth);
      return false;
    }
    return true;
  }

  private boolean isCached(FetchSession session) {
    return byId.get(session.id) == session;
  }

  private Pool poolOf(FetchSession session) {
    return session.ofFollower ? followers : consumers;
  }

  private void register(FetchSession session, int id, boolean follower, long bytes) {
    session.id = id;
    session.ofFollower = follower;
    session.reservedBytes = bytes;
    poolOf(session).sessions.put(id, session);
    poolOf(session).bytes += bytes;
    byId.put(id, session);
  }

  private boolean makeRoom(boolean follower, int sessions, long bytes, long nowNanos) {
    long consumerBytes = limits.heapBytes() - followers.bytes - bytes;
    int consumerSlots = follower ? Integer.MAX_VALUE : limits.slots() - sessions;
    if (consumerBytes < 0) {
      return false;
    }
    while (consumers.bytes > consumerBytes || consumers.sessions.size() > consumerSlots) {
      if (!evict(follower, nowNanos)) {
        return false;
      }
    }
    return true;
  }

  /// Evicts an idle consumer, or for a follower the last candidate if none is idle.
  private boolean evict(boolean privileged, long nowNanos) {
    for (int left = Math.min(EVICTION_CANDIDATES, consumers.sessions.size()); left > 0; left--) {
      FetchSession candidate = consumers.sessions.firstEntry().getValue();
      if (isIdle(candidate, nowNanos) || (privileged && left == 1)) {
        remove(candidate);
        evictions++;
        return true;
      }
      consumers.sessions.putLast(candidate.id, candidate);
    }
    return false;
  }

  private static boolean isIdle(FetchSession session, long nowNanos) {
    return nowNanos - session.lastUsedNanos() > IDLE_NANOS;
  }

  private void scheduleExpiry() {
    if (!expiryScheduled && !byId.isEmpty()) {
      expiryScheduled = true;
      expiryLoop.schedule(IDLE_NANOS / 2, this::expire);
    }
  }

  /// A follower's session expires even with a connection, since nothing evicts it.
  private synchronized void expire() {
    long nowNanos = clock.nanos();
    for (Pool pool : List.of(followers, consumers)) {
      pool.sessions.values().stream()
          .filter(it -> isIdle(it, nowNanos) && (it.ofFollower || !it.isAttached()))
          .toList()
          .forEach(this::remove);
    }
    expiryScheduled = false;
    scheduleExpiry();
  }

  /// Sessions that had to make room, since the process started.
  public synchronized long evictions() {
    return evictions;
  }

  /// The positions of the consumers that have a session.
  public List<Position> positions() {
    List<FetchSession> sessions;
    synchronized (this) {
      sessions = List.copyOf(consumers.sessions.values());
    }
    long nowNanos = clock.nanos();
    List<Position> positions = new ArrayList<>();
    sessions.forEach(session -> session.reportPositions(nowNanos, positions::add));
    return positions;
  }

  public int size() {
    return byId.size();
  }
}

package io.millrace.replication.session;

import io.millrace.runtime.Application;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.PeriodicTask;
import io.millrace.runtime.World;
import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.budget.Charge;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A broker's cache of fetch sessions (KIP-227), bounded by a budget and optionally by slots.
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
  /// @param budget for all sessions, including the private ones of connections
  /// @param refreshNanos how long a partition may go unchecked in a session that needs refreshing
  public record Limits(int slots, Budget budget, long refreshNanos) {}

  /// A consumer's fetch offset in one partition.
  ///
  /// @param idleNanos since its last request
  /// @param withheldNanos since a response was last withheld for its quota; -1 if none was
  public record Position(
      PartitionKey key, long offset, long idleNanos, long withheldNanos, Application application) {}

  private final Clock clock;
  private final EventLoop expiryLoop;
  private final Limits limits;
  private final RandomGenerator random;

  /// Read without the monitor.
  private final Map<Integer, FetchSession> byId = new ConcurrentHashMap<>();

  private final Map<Integer, FetchSession> followers = new LinkedHashMap<>();

  /// The next candidate for eviction comes first.
  private final LinkedHashMap<Integer, FetchSession> consumers = new LinkedHashMap<>();

  private long evictions;
  private final PeriodicTask expiry = new PeriodicTask(IDLE_NANOS / 2 / 1_000_000, this::expire);

  public FetchSessions(Clock clock, EventLoop expiryLoop, Limits limits, RandomGenerator random) {
    this.clock = clock;
    this.expiryLoop = expiryLoop;
    this.limits = limits;
    this.random = random;
  }

  /// The minimum keeps the followers' sessions when other state fills the heap. The maximum keeps
  /// this cache from displacing that state.
  public static Budget budget(World world) {
    long heapBytes = world.memory().heapBytes();
    return world
        .budgets()
        .heap("fetch-sessions", Budget.FREE_MULTIPLE, heapBytes / 8, heapBytes / 5);
  }

  Charge openCharge(Application reader) {
    return limits.budget().open(reader);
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
  synchronized boolean add(FetchSession session, Charge reader, boolean follower, long nowNanos) {
    Charge charge = follower ? limits.budget().open("followers") : reader.openIn(limits.budget());
    if (limits.slots() == 0 || !reserve(charge, follower, 1, session.heapBytes(), nowNanos)) {
      charge.close();
      return false;
    }
    int id;
    do {
      id = 1 + random.nextInt(Integer.MAX_VALUE - 1);
    } while (byId.containsKey(id));
    register(session, id, follower, charge);
    expiry.start(expiryLoop);
    return true;
  }

  /// Gives `copy` the id and the reservation of the session that it supersedes.
  synchronized void replace(FetchSession superseded, FetchSession copy) {
    if (isCached(superseded)) {
      superseded.close();
      register(copy, superseded.id, superseded.ofFollower, chargeOf(superseded));
    }
  }

  /// Adjusts the reservation of a session that the caller holds. It shrinks only by half or more,
  /// because Java consumers forget and add partitions all the time.
  ///
  /// @return false if the session has no room
  boolean resize(FetchSession session, long nowNanos) {
    long bytes = session.heapBytes();
    Charge charge = session.charge;
    if (charge != null && bytes <= charge.amount() && bytes > charge.amount() / 2) {
      return true;
    }
    synchronized (this) {
      return charge != null
          && isCached(session)
          && reserve(charge, session.ofFollower, 0, bytes - charge.amount(), nowNanos)
          && isCached(session);
    }
  }

  /// Closes a session, whether or not it is in the cache.
  synchronized void remove(FetchSession session) {
    if (isCached(session)) {
      byId.remove(session.id);
      poolOf(session).remove(session.id);
      chargeOf(session).close();
    }
    session.close();
  }

  private static Charge chargeOf(FetchSession cached) {
    return Invariant.present(cached.charge, "charge");
  }

  private boolean isCached(FetchSession session) {
    return byId.get(session.id) == session;
  }

  private Map<Integer, FetchSession> poolOf(FetchSession session) {
    return session.ofFollower ? followers : consumers;
  }

  private void register(FetchSession session, int id, boolean follower, Charge charge) {
    session.id = id;
    session.ofFollower = follower;
    session.charge = charge;
    poolOf(session).put(id, session);
    byId.put(id, session);
  }

  private boolean reserve(Charge charge, boolean follower, int slots, long bytes, long nowNanos) {
    if (follower) {
      return reserveForFollower(charge, bytes, nowNanos);
    }
    while (!charge.admits(bytes) || consumers.size() > limits.slots() - slots) {
      if (!evict(false, nowNanos)) {
        limits.budget().recordRefusal();
        return false;
      }
    }
    charge.add(bytes);
    return true;
  }

  /// Followers may use the whole budget.
  private boolean reserveForFollower(Charge charge, long bytes, long nowNanos) {
    Budget budget = limits.budget();
    if (bytes > 0 && charge.ownerAmount() + bytes > budget.limit()) {
      return false;
    }
    long target = Math.max(budget.limit(), budget.used());
    charge.add(bytes);
    while (budget.used() > target && !consumers.isEmpty()) {
      evict(true, nowNanos);
    }
    return true;
  }

  /// Evicts an idle consumer, or for a follower the last candidate if none is idle.
  private boolean evict(boolean privileged, long nowNanos) {
    for (int left = Math.min(EVICTION_CANDIDATES, consumers.size()); left > 0; left--) {
      FetchSession candidate = consumers.firstEntry().getValue();
      if (isIdle(candidate, nowNanos) || (privileged && left == 1)) {
        remove(candidate);
        evictions++;
        return true;
      }
      consumers.putLast(candidate.id, candidate);
    }
    return false;
  }

  private static boolean isIdle(FetchSession session, long nowNanos) {
    return nowNanos - session.lastUsedNanos() > IDLE_NANOS;
  }

  /// A follower's session expires even with a connection, since nothing evicts it.
  private synchronized void expire() {
    long nowNanos = clock.nanos();
    for (Map<Integer, FetchSession> pool : List.of(followers, consumers)) {
      pool.values().stream()
          .filter(it -> isIdle(it, nowNanos) && (it.ofFollower || !it.isAttached()))
          .toList()
          .forEach(this::remove);
    }
    if (byId.isEmpty()) {
      expiry.stop();
    }
  }

  /// Sessions that had to make room, since the process started.
  public synchronized long evictions() {
    return evictions;
  }

  /// The positions of the consumers that have a session.
  public List<Position> positions() {
    List<FetchSession> sessions;
    synchronized (this) {
      sessions = List.copyOf(consumers.values());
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

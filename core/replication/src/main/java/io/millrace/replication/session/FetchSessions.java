package io.millrace.replication.session;

import io.millrace.runtime.Clock;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/// The fetch sessions of a broker (KIP-227). Consumers share
/// `max.incremental.fetch.session.cache.slots`, and evict only sessions that have been idle for two
/// minutes. Followers use no slots and are never evicted; their sessions expire after the same idle
/// time. All sessions share a limit on partitions, at which followers evict consumers. A fetch that
/// finds no room gets no session.
///
/// A monitor, which a fetch within its session does not take.
public final class FetchSessions {

  /// Kafka's `FetchSessionCache` eviction time.
  private static final long EVICTION_NANOS = 120_000_000_000L;

  /// Far above any cluster's need. Without ACLs, any client can claim to be a follower.
  private static final int MAX_FOLLOWER_SESSIONS = 10_000;

  private final Clock clock;
  private final int slots;
  private final int mostPartitions;
  private final long fullLookNanos;
  private final RandomGenerator random;
  private final Object guard = new Object();

  /// For lookups. Changed under the guard, together with [#sessions].
  private final Map<Integer, FetchSession> byId = new ConcurrentHashMap<>();

  private final Map<Integer, FetchSession> followers = new LinkedHashMap<>();

  /// Consumers, about the least recently used first: [#evict] moves used sessions to the end.
  private final LinkedHashMap<Integer, FetchSession> sessions = new LinkedHashMap<>();

  private long evictions;

  /// @param mostPartitions of all sessions together
  /// @param fullLookNanos how long a session's partitions may go unread while nothing happens
  public FetchSessions(
      Clock clock, int slots, int mostPartitions, long fullLookNanos, RandomGenerator random) {
    this.clock = clock;
    this.slots = slots;
    this.mostPartitions = mostPartitions;
    this.fullLookNanos = fullLookNanos;
    this.random = random;
  }

  /// What a fetch is to read.
  ///
  /// @param error FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH or
  ///   FETCH_SESSION_TOPIC_ID_ERROR; nothing else counts then
  /// @param session null when the fetch has none
  /// @param partitions all where the answer is not incremental, else those of the session that are
  ///   to be looked at
  /// @param incremental whether the answer names only what is news
  public record Context(
      Errors error,
      @Nullable FetchSession session,
      boolean incremental,
      List<FetchPartition> partitions) {

    public int sessionId() {
      return session == null ? FetchMetadata.INVALID_SESSION_ID : session.id();
    }

    static Context refused(Errors error) {
      return new Context(error, null, false, List.of());
    }
  }

  /// Decides, by session id and epoch of a request, what it is to read.
  public Context open(
      int sessionId,
      int epoch,
      boolean topicIds,
      boolean fromFollower,
      List<FetchPartition> partitions,
      List<FetchPartition> forgotten) {
    if (epoch == FetchMetadata.INITIAL_EPOCH || epoch == FetchMetadata.FINAL_EPOCH) {
      remove(sessionId);
      FetchSession session =
          epoch == FetchMetadata.INITIAL_EPOCH && !partitions.isEmpty()
              ? create(topicIds, fromFollower, partitions)
              : null;
      return new Context(Errors.NONE, session, false, partitions);
    }
    long now = clock.nanos();
    FetchSession session = byId.get(sessionId);
    if (session == null) {
      return Context.refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }
    session.lastUsedNanos = now;
    if (session.usesTopicIds() != topicIds) {
      return Context.refused(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
    }
    int sizeBefore = session.size();
    List<FetchPartition> due = session.advance(epoch, partitions, forgotten, now);
    if (due == null) {
      return Context.refused(Errors.INVALID_FETCH_SESSION_EPOCH);
    }
    if (session.size() > sizeBefore && !mayGrow(session, now)) {
      // The reader begins anew, and does without a session while there is no room.
      remove(sessionId);
      return Context.refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }
    if (session.size() == 0) {
      remove(sessionId);
      return new Context(Errors.NONE, null, false, List.of());
    }
    return new Context(Errors.NONE, session, true, due);
  }

  /// What a fetch is told that has to wait for its reader's quota: nothing, and no new session.
  public Context withhold(Context context) {
    FetchSession session = context.session();
    if (session != null) {
      session.withheldNanos = clock.nanos();
      session.wasWithheld = true;
    }
    if (session == null || context.incremental()) {
      return new Context(context.error(), session, context.incremental(), List.of());
    }
    remove(session.id());
    return new Context(context.error(), null, false, List.of());
  }

  private void remove(int sessionId) {
    if (!byId.containsKey(sessionId)) {
      return;
    }
    FetchSession gone;
    synchronized (guard) {
      gone = byId.remove(sessionId);
      sessions.remove(sessionId);
      followers.remove(sessionId);
    }
    if (gone != null) {
      gone.close();
    }
  }

  private @Nullable FetchSession create(
      boolean topicIds, boolean privileged, List<FetchPartition> partitions) {
    long now = clock.nanos();
    List<FetchSession> removed = new ArrayList<>();
    FetchSession session = null;
    synchronized (guard) {
      if (slots > 0 && makeRoom(privileged, 1, partitions.size(), now, removed)) {
        int id;
        do {
          id = 1 + random.nextInt(Integer.MAX_VALUE - 1);
        } while (byId.containsKey(id));
        session = new FetchSession(id, topicIds, partitions, fullLookNanos, now);
        session.ofFollower = privileged;
        (privileged ? followers : sessions).put(id, session);
        byId.put(id, session);
      }
    }
    removed.forEach(FetchSession::close);
    return session;
  }

  private boolean mayGrow(FetchSession session, long now) {
    List<FetchSession> removed = new ArrayList<>();
    boolean fits;
    synchronized (guard) {
      fits = makeRoom(session.ofFollower, 0, 0, now, removed);
    }
    removed.forEach(FetchSession::close);
    return fits;
  }

  /// Under the guard; sessions are created and grow rarely.
  ///
  /// @param removed gets the sessions to close after the guard is released
  private boolean makeRoom(
      boolean follower, int newSessions, int newPartitions, long now, List<FetchSession> removed) {
    expireFollowers(now, removed);
    long available = mostPartitions - partitionsOf(followers) - newPartitions;
    if (available < 0 || (follower && followers.size() + newSessions > MAX_FOLLOWER_SESSIONS)) {
      return false;
    }
    available -= partitionsOf(sessions);
    while (available < 0 || (!follower && sessions.size() + newSessions > slots)) {
      FetchSession evicted = evict(now, follower);
      if (evicted == null) {
        return false;
      }
      available += evicted.size();
      removed.add(evicted);
    }
    return true;
  }

  private void expireFollowers(long now, List<FetchSession> removed) {
    for (Iterator<FetchSession> all = followers.values().iterator(); all.hasNext(); ) {
      FetchSession session = all.next();
      if (now - session.lastUsedNanos > EVICTION_NANOS) {
        all.remove();
        byId.remove(session.id());
        removed.add(session);
      }
    }
  }

  private static long partitionsOf(Map<Integer, FetchSession> pool) {
    return pool.values().stream().mapToLong(FetchSession::size).sum();
  }

  private @Nullable FetchSession evict(long now, boolean privileged) {
    for (int looks = sessions.size(); looks > 0; looks--) {
      FetchSession first = sessions.firstEntry().getValue();
      if (first.placedNanos == first.lastUsedNanos) {
        break;
      }
      first.placedNanos = first.lastUsedNanos;
      sessions.putLast(first.id(), first);
    }
    Iterator<FetchSession> oldestFirst = sessions.values().iterator();
    if (!oldestFirst.hasNext()) {
      return null;
    }
    FetchSession oldest = oldestFirst.next();
    if (privileged || now - oldest.lastUsedNanos > EVICTION_NANOS) {
      oldestFirst.remove();
      byId.remove(oldest.id());
      evictions++;
      return oldest;
    }
    return null;
  }

  /// Sessions that had to make room, since the process started.
  public long evictions() {
    synchronized (guard) {
      return evictions;
    }
  }

  /// Where a consumer is in a partition.
  ///
  /// @param topic null where it names topics by id
  /// @param offset that it asks for next
  /// @param idleNanos since it has asked last
  /// @param withheldNanos since it had to wait for its quota last; -1 where it never had
  public record Place(
      @Nullable String topic,
      Uuid topicId,
      int partition,
      long offset,
      long idleNanos,
      long withheldNanos) {}

  /// Where consumers are. Those without a session are missing.
  public List<Place> places() {
    List<FetchSession> readers;
    synchronized (guard) {
      readers = List.copyOf(sessions.values());
    }
    long now = clock.nanos();
    List<Place> places = new ArrayList<>();
    readers.forEach(session -> session.tellPlaces(now, places::add));
    return places;
  }

  public Clock clock() {
    return clock;
  }

  /// How many sessions there are.
  public int size() {
    synchronized (guard) {
      return byId.size();
    }
  }
}

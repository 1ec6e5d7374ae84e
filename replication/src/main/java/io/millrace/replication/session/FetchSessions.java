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

/// The fetch sessions of a broker, at most `max.incremental.fetch.session.cache.slots` (KIP-227).
/// When it is full, a session that has not been used for two minutes makes room, and a follower's
/// session takes the place of the consumer's that was used least recently; else the newcomer does
/// without a session. The same where all sessions together hold too many partitions. A monitor,
/// which a fetch within its session does not take.
public final class FetchSessions {

  /// Kafka's `FetchSessionCache` eviction time.
  private static final long EVICTION_NANOS = 120_000_000_000L;

  private final Clock clock;
  private final int slots;
  private final int mostPartitions;
  private final long fullLookNanos;
  private final RandomGenerator random;
  private final Object guard = new Object();

  /// For lookups. Changed under the guard, together with [#sessions].
  private final Map<Integer, FetchSession> byId = new ConcurrentHashMap<>();

  /// About the least recently used first: [#evict] sends those to the end that were used.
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
    if (session.size() > sizeBefore && isOverfull()) {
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
      byId.remove(sessionId);
      gone = sessions.remove(sessionId);
    }
    if (gone != null) {
      gone.close();
    }
  }

  private @Nullable FetchSession create(
      boolean topicIds, boolean privileged, List<FetchPartition> partitions) {
    long now = clock.nanos();
    FetchSession evicted = null;
    FetchSession session = null;
    synchronized (guard) {
      if (!hasRoom(partitions.size())) {
        evicted = evict(now, privileged);
      }
      if (hasRoom(partitions.size())) {
        int id;
        do {
          id = 1 + random.nextInt(Integer.MAX_VALUE - 1);
        } while (sessions.containsKey(id));
        session = new FetchSession(id, topicIds, partitions, fullLookNanos, now);
        session.ofFollower = privileged;
        sessions.put(id, session);
        byId.put(id, session);
      }
    }
    if (evicted != null) {
      evicted.close();
    }
    return session;
  }

  private boolean hasRoom(int partitions) {
    return sessions.size() < slots && held() + partitions <= mostPartitions;
  }

  private boolean isOverfull() {
    synchronized (guard) {
      return held() > mostPartitions;
    }
  }

  /// Partitions of all sessions. Under the guard; sessions are made and grow rarely.
  private long held() {
    long partitions = 0;
    for (FetchSession session : sessions.values()) {
      partitions += session.size();
    }
    return partitions;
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
      readers = sessions.values().stream().filter(session -> !session.ofFollower).toList();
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
      return sessions.size();
    }
  }
}

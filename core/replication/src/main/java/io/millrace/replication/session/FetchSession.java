package io.millrace.replication.session;

import io.millrace.replication.partition.ReadRequest.Isolation;
import io.millrace.runtime.Application;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.budget.Charge;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/// One reader's partitions between its requests (KIP-227). Thread-safe.
///
/// One request at a time *holds* the session, from [#acquire] to [#release], and uses its
/// [PartitionSet] without a lock. The monitor orders one holder after the other, whatever their
/// loops. Other threads read only the members of the set and their requested fields, which change
/// under the monitor. Partitions never take it.
public final class FetchSession {

  /// A session without partitions, and its entries in the cache.
  static final int SESSION_BYTES = 600;

  private final long refreshNanos;
  private PartitionSet partitions = new PartitionSet();

  private int epoch = 1;
  private boolean held;
  private boolean closed;
  private long refreshedNanos;

  /// The connection for which the subscriptions stand; null once it has closed or moved on.
  private @Nullable FetchContext connection;

  /// What the partitions' results depend on, besides their requested fields.
  private record View(
      int replicaId, Isolation isolation, boolean leaderOnly, long authorizationVersion) {

    boolean matches(FetchParams request) {
      return replicaId == request.replicaId()
          && isolation == request.isolation()
          && leaderOnly == request.leaderOnly()
          && authorizationVersion == request.authorizationVersion();
    }
  }

  private @Nullable View view;
  private boolean usesTopicIds;

  private volatile long lastUsedNanos;

  /// When a response was last withheld for a quota, or null.
  private @Nullable Long withheldNanos;

  /// Whether a later request has taken its partitions over while it was held.
  private volatile boolean superseded;

  // Set by FetchSessions, under its monitor.
  volatile int id = FetchMetadata.INVALID_SESSION_ID;
  volatile @Nullable Charge charge;
  boolean ofFollower;

  /// @param refreshNanos the time in which [#refresh] reaches all partitions
  FetchSession(long refreshNanos) {
    this.refreshNanos = refreshNanos;
  }

  /// For the holder.
  PartitionSet partitions() {
    return partitions;
  }

  /// For the holder.
  long heapBytes() {
    return SESSION_BYTES + partitions.heapBytes();
  }

  long lastUsedNanos() {
    return lastUsedNanos;
  }

  boolean isSuperseded() {
    return superseded;
  }

  /// A full request holds the session, and replaces its partitions.
  synchronized void acquireFull(FetchContext by, FetchParams request, long nowNanos) {
    usesTopicIds = request.usesTopicIds();
    refreshedNanos = nowNanos;
    hold(by, request, nowNanos);
    partitions.apply(request, true);
  }

  /// An incremental request holds the session. If an earlier request on another connection still
  /// holds it, the new one continues with a copy, and the earlier one fails as it does in Kafka.
  ///
  /// @return this session or its copy; null after [FetchContext#fail]
  synchronized @Nullable FetchSession acquire(FetchContext by, FetchParams request, long nowNanos) {
    Errors error = validate(request);
    if (error != Errors.NONE) {
      by.fail(error);
      return null;
    }
    if (held) {
      return supersede().acquire(by, request, nowNanos);
    }
    epoch = FetchMetadata.nextEpoch(epoch);
    hold(by, request, nowNanos);
    partitions.apply(request, false);
    if (request.fromFollower() || request.needsRefresh()) {
      refresh(request.fromFollower(), nowNanos);
    }
    return this;
  }

  synchronized void applySlice(FetchParams request) {
    partitions.applySlice(request);
  }

  private Errors validate(FetchParams request) {
    if (closed) {
      return Errors.FETCH_SESSION_ID_NOT_FOUND;
    }
    if (request.sessionEpoch() != epoch || partitions.isApplying()) {
      return Errors.INVALID_FETCH_SESSION_EPOCH;
    }
    return request.usesTopicIds() == usesTopicIds
        ? Errors.NONE
        : Errors.FETCH_SESSION_TOPIC_ID_ERROR;
  }

  private FetchSession supersede() {
    superseded = true;
    closed = true;
    FetchSession copy = new FetchSession(refreshNanos);
    copy.epoch = epoch;
    copy.usesTopicIds = usesTopicIds;
    copy.refreshedNanos = refreshedNanos;
    copy.partitions.addAll(partitions);
    return copy;
  }

  private void hold(FetchContext by, FetchParams request, long nowNanos) {
    Invariant.check(!held, "two requests hold one fetch session");
    held = true;
    lastUsedNanos = nowNanos;
    if (connection != by || view == null || !view.matches(request)) {
      connection = by;
      view =
          new View(
              request.replicaId(),
              request.isolation(),
              request.leaderOnly(),
              request.authorizationVersion());
      partitions.unsubscribe();
      partitions.readsUncommitted(request.fromFollower());
    }
  }

  /// Makes a share of the partitions pending, in proportion to the time that has passed. A
  /// follower's are read, which shows that it still keeps up with those that it does not name.
  private void refresh(boolean follower, long nowNanos) {
    int size = partitions.size();
    long stepNanos = Math.max(1, refreshNanos / Math.max(1, size));
    long steps = (nowNanos - refreshedNanos) / stepNanos;
    refreshedNanos += steps * stepNanos;
    partitions.refresh(Math.clamp(steps, 0, size), follower);
  }

  /// The holder's request is over.
  ///
  /// @param sent whether the reader got the results
  synchronized void release(boolean sent) {
    Invariant.check(held, "a fetch session is released twice");
    held = false;
    partitions.endRequest(sent);
    if (closed) {
      clear();
    }
  }

  synchronized void onWithheld(long nowNanos) {
    withheldNanos = nowNanos;
  }

  /// Cancels the subscriptions unless another connection has taken over. The reader may resume the
  /// session until it expires.
  synchronized void detach(FetchContext from) {
    if (connection == from && !held) {
      connection = null;
      partitions.unsubscribe();
    }
  }

  synchronized boolean isAttached() {
    return connection != null;
  }

  /// Ends the session. A request that holds it completes as usual.
  synchronized void close() {
    closed = true;
    if (!held) {
      clear();
    }
  }

  private void clear() {
    partitions.unsubscribe();
    partitions = new PartitionSet();
    connection = null;
  }

  synchronized void reportPositions(long nowNanos, Consumer<FetchSessions.Position> to) {
    long idleNanos = nowNanos - lastUsedNanos;
    long sinceWithheld = withheldNanos == null ? -1 : nowNanos - withheldNanos;
    Application reader = connection == null ? Application.UNKNOWN : connection.application;
    for (FetchPartition partition : partitions.all()) {
      to.accept(
          new FetchSessions.Position(
              partition.key(),
              partition.requested().fetchOffset,
              idleNanos,
              sinceWithheld,
              reader));
    }
  }
}

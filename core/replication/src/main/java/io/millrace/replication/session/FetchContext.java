package io.millrace.replication.session;

import io.millrace.replication.waiting.Watcher;
import io.millrace.runtime.Application;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.budget.Charge;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/// The session of a connection's current Fetch request, from [#open] to [#release]. Reused for each
/// request, on the connection's loop.
///
/// A full request uses the connection's *private* session, which has no id. If it asks for a
/// session and the cache has room, the private session becomes that one.
public final class FetchContext {

  private final FetchSessions sessions;
  private final Supplier<Application> reader;

  /// Known from the first full request. Any thread reads it.
  volatile Application application = Application.UNKNOWN;

  private @Nullable FetchSession privateSession;

  /// For the private session, from the first full request on.
  private @Nullable Charge charge;

  /// The cached session that this connection used last.
  private @Nullable FetchSession attached;

  // Of the current request.
  private @Nullable FetchSession held;
  private Errors error = Errors.NONE;
  private int sessionId;
  private boolean incremental;
  private boolean sent;
  private boolean opening;
  private boolean reserved;

  public FetchContext(FetchSessions sessions, Supplier<Application> reader) {
    this.reader = reader;
    this.sessions = sessions;
  }

  /// Finds, creates or closes the request's session, and applies the request to it. A large request
  /// needs [#continueOpening].
  public void open(FetchParams request, long nowNanos) {
    Invariant.check(held == null, "a connection has two Fetch requests");
    error = Errors.NONE;
    sessionId = FetchMetadata.INVALID_SESSION_ID;
    incremental = false;
    sent = false;
    reserved = true;
    FetchSession named =
        request.sessionId() == FetchMetadata.INVALID_SESSION_ID
            ? null
            : sessions.find(request.sessionId());
    int epoch = request.sessionEpoch();
    if (epoch == FetchMetadata.INITIAL_EPOCH || epoch == FetchMetadata.FINAL_EPOCH) {
      if (named != null) {
        sessions.remove(named);
      }
      if (request.hasPartitions()) {
        openFull(request, nowNanos);
      }
    } else if (named == null) {
      fail(Errors.FETCH_SESSION_ID_NOT_FOUND);
    } else {
      openIncremental(named, request, nowNanos);
    }
  }

  private void openFull(FetchParams request, long nowNanos) {
    FetchSession session = privateSession != null ? privateSession : sessions.newSession();
    privateSession = session;
    held = session;
    session.acquireFull(this, request, nowNanos);
    if (charge == null) {
      application = reader.get();
      charge = sessions.openCharge(application);
    }
    afterSlice(session, request, nowNanos);
  }

  /// Whether the budget covers the request's session. If not, the request must not yield its loop:
  /// many such requests at a time would exhaust the heap.
  public boolean isReserved() {
    return reserved;
  }

  public boolean isOpening() {
    return opening;
  }

  /// Applies the request's next slice.
  public void continueOpening(FetchParams request, long nowNanos) {
    FetchSession session = Invariant.present(held, "session");
    session.applySlice(request);
    afterSlice(session, request, nowNanos);
  }

  private void afterSlice(FetchSession session, FetchParams request, long nowNanos) {
    opening =
        request.hasMoreSlices()
            && (session == privateSession
                ? reservePrivate(session)
                : sessions.resize(session, nowNanos));
    if (opening) {
      return;
    }
    while (request.hasMoreSlices()) {
      session.applySlice(request);
    }
    if (session == privateSession) {
      admitFull(session, request, nowNanos);
    } else {
      admitIncremental(session, nowNanos);
    }
  }

  private void admitFull(FetchSession session, FetchParams request, long nowNanos) {
    if (request.sessionEpoch() == FetchMetadata.INITIAL_EPOCH
        && sessions.add(
            session, Invariant.present(charge, "charge"), request.fromFollower(), nowNanos)) {
      forgetPrivateSession();
      attach(session);
    } else if (!reservePrivate(session)) {
      // It serves only this request.
      reserved = false;
      closePrivateSession();
    }
  }

  private boolean reservePrivate(FetchSession session) {
    Charge own = Invariant.present(charge, "charge");
    long growth = session.heapBytes() - own.amount();
    return growth == 0 || own.tryAdd(growth);
  }

  private void openIncremental(FetchSession named, FetchParams request, long nowNanos) {
    FetchSession session = named.acquire(this, request, nowNanos);
    if (session == null) {
      return;
    }
    held = session;
    if (session != named) {
      sessions.replace(named, session);
    }
    afterSlice(session, request, nowNanos);
  }

  private void admitIncremental(FetchSession session, long nowNanos) {
    boolean empty = session.partitions().size() == 0;
    if (!empty && sessions.resize(session, nowNanos)) {
      incremental = true;
      attach(session);
      return;
    }
    sessions.remove(session);
    if (empty) {
      release();
    } else {
      // The reader starts again, and has no session while there is no room.
      fail(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }
  }

  private void attach(FetchSession session) {
    if (attached != null && attached != session) {
      attached.detach(this);
    }
    attached = session;
    sessionId = session.id;
  }

  /// The response has this error, and no partitions.
  void fail(Errors sessionError) {
    release();
    error = sessionError;
    sessionId = FetchMetadata.INVALID_SESSION_ID;
  }

  /// The response's top-level error.
  public Errors error() {
    return error;
  }

  /// Zero if the reader has no session.
  public int sessionId() {
    return sessionId;
  }

  /// Whether the response omits the partitions that have not changed.
  public boolean isIncremental() {
    return incremental;
  }

  /// False if the request has failed or has no partitions, so that it has nothing to wait for.
  public boolean hasPartitions() {
    return held != null;
  }

  /// The number of partitions in the session, including those that the request does not name.
  public int partitionCount() {
    return held == null ? 0 : held.partitions().size();
  }

  /// The partitions that the response may have to include, in reading order: all of a full request,
  /// and the pending ones of an incremental request.
  public List<FetchPartition> partitions() {
    return held == null ? List.of() : held.partitions().pending();
  }

  /// The partitions that have changed since [#open] or the last call, in reading order. They become
  /// part of [#partitions].
  public List<FetchPartition> pollChanged() {
    return held == null ? List.of() : held.partitions().pollChanged();
  }

  /// Signals `watcher` whenever [#pollChanged] has something to return, until [#release].
  public void await(Watcher watcher) {
    Invariant.present(held, "session").partitions().await(watcher);
  }

  /// The reader has exceeded its quota: it gets no partitions and no new session, as in Kafka. An
  /// existing session keeps its new epoch.
  public void withhold() {
    FetchSession session = Invariant.present(held, "session");
    if (incremental) {
      session.onWithheld(sessions.clock().nanos());
    } else if (sessionId != FetchMetadata.INVALID_SESSION_ID) {
      sessionId = FetchMetadata.INVALID_SESSION_ID;
      sessions.remove(session);
    }
    release();
  }

  /// The partitions of the response, which count as sent from now on.
  public List<FetchPartition> beginResponse(int replicaId) {
    if (held != null && held.isSuperseded()) {
      fail(Errors.INVALID_FETCH_SESSION_EPOCH);
    }
    sent = true;
    return held == null ? List.of() : held.partitions().beginResponse(incremental, replicaId);
  }

  /// The request is over: releases its session, and the records that were not sent. Idempotent.
  public void release() {
    FetchSession session = held;
    held = null;
    if (session != null) {
      session.release(sent);
    }
  }

  /// The connection has closed. Cancels its subscriptions.
  public void close() {
    if (opening && held != null && held != privateSession) {
      // It has only a part of the last request.
      sessions.remove(held);
    }
    release();
    closePrivateSession();
    if (charge != null) {
      charge.close();
    }
    if (attached != null) {
      attached.detach(this);
      attached = null;
    }
  }

  private void closePrivateSession() {
    if (privateSession != null) {
      privateSession.close();
      forgetPrivateSession();
    }
  }

  private void forgetPrivateSession() {
    privateSession = null;
    if (charge != null) {
      charge.set(0);
    }
  }
}

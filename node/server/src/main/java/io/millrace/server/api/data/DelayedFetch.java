package io.millrace.server.api.data;

import io.millrace.network.request.connection.Answer;
import io.millrace.network.request.connection.WireConnection;
import io.millrace.network.request.connection.WireHeader;
import io.millrace.network.request.traffic.LoopTraffic;
import io.millrace.replication.session.FetchContext;
import io.millrace.replication.session.FetchSessions;
import io.millrace.replication.waiting.ProgressWatcher;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Connection;
import io.millrace.runtime.Invariant;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import org.jspecify.annotations.Nullable;

/// A connection's Fetch request, from its first read until its response is encoded.
///
/// ```
///  IDLE    --a request that finds enough, or may not wait-->                  IDLE
///  IDLE    --a request that finds too little-->                               DELAYED
///  DELAYED --partitions change: only they are read, and it is too little-->   DELAYED
///  DELAYED --enough, the deadline, or a follower's next request-->            IDLE
/// ```
///
/// A pass over many partitions takes several turns; changes and the deadline wait for its end.
///
/// A connection handles one Fetch at a time, so it reuses one instance. Belongs to its loop.
final class DelayedFetch extends Answer {

  private static final long NANOS_PER_MS = 1_000_000;

  private enum Pass {
    NONE,
    FIRST,
    CHANGED,
    LAST
  }

  private final WireConnection connection;
  private final Clock clock;
  private final FetchRequest request = new FetchRequest();
  private final FetchContext context;
  private final FetchReader reader;
  private final FetchEncoder encoder;
  private final ProgressWatcher watcher;
  private final Deadline deadline;

  private @Nullable Caller caller;
  private int correlationId;
  private long receivedNanos;
  private boolean delayed;
  private boolean expired;
  private boolean encoding;

  /// Whether a pass has taken several turns, so that the response begins in one of its own.
  private boolean wide;

  private Pass pass = Pass.NONE;

  DelayedFetch(
      WireConnection connection,
      FetchSessions sessions,
      ClusterTopics topics,
      Authorization authorization) {
    this.connection = connection;
    this.clock = sessions.clock();
    this.context =
        new FetchContext(sessions, () -> Invariant.present(caller, "caller").application());
    AllowedTopics readable = ConnectionData.of(connection).readable();
    this.reader = new FetchReader(request, context, topics, authorization, readable);
    this.encoder = new FetchEncoder(request, context, topics, connection, clock);
    this.deadline = new Deadline(connection.context(), clock, this::onExpiration);
    Runnable tryComplete = connection.scheduled(this::tryComplete);
    this.watcher =
        new ProgressWatcher(connection.context().mailbox()) {
          @Override
          protected void onProgress() {
            tryComplete.run();
          }
        };
    connection.whenClosed(this, this::discard);
  }

  /// The request to fill before [#start].
  FetchRequest request() {
    return request;
  }

  void start(WireHeader header) {
    correlationId = header.correlationId();
    receivedNanos = clock.nanos();
    caller = header.caller();
    context.open(request, receivedNanos);
    readIfOpen(header);
  }

  void continueStart(WireHeader header) {
    context.continueOpening(request, receivedNanos);
    readIfOpen(header);
  }

  private void readIfOpen(WireHeader header) {
    if (context.isOpening()) {
      connection.pauses().yieldTurn();
      return;
    }
    reset();
    expired = false;
    wide = false;
    connection.responses().add(this);
    reader.begin(header.caller());
    read(Pass.FIRST);
  }

  private void read(Pass current) {
    while (!reader.readSlice()) {
      if (context.isReserved()) {
        pass = current;
        wide = true;
        connection.continueLater(this::continuePass);
        return;
      }
    }
    pass = Pass.NONE;
    if (current == Pass.FIRST) {
      completeOrDelay();
    } else if (current == Pass.CHANGED && !reader.isSatisfied()) {
      reader.releaseRecords();
    } else if (current == Pass.CHANGED && reader.hasReleasedRecords()) {
      reader.beginAll();
      read(Pass.LAST);
    } else {
      complete();
    }
  }

  private void continuePass() {
    read(pass);
    if (expired) {
      onExpiration();
    } else if (delayed && pass == Pass.NONE) {
      // Repeats a signal that came during the pass.
      context.await(watcher);
    }
  }

  private void completeOrDelay() {
    int waitMs = Math.max(request.maxWaitMs, reader.remoteWaitMs());
    if (!context.hasPartitions() || reader.isSatisfied() || waitMs <= 0) {
      complete();
      return;
    }
    delayed = true;
    deadline.set(receivedNanos + waitMs * NANOS_PER_MS);
    reader.releaseRecords();
    context.await(watcher);
  }

  private void tryComplete() {
    if (delayed && pass == Pass.NONE) {
      reader.beginChanged();
      read(Pass.CHANGED);
    }
  }

  /// A follower sends its next request early when it has something to acknowledge. Consumers wait
  /// in order, as with Kafka.
  @Override
  protected void onSuccessor() {
    if (request.fromFollower() || reader.isPipelined()) {
      onExpiration();
    }
  }

  private void onExpiration() {
    expired = true;
    if (delayed && pass == Pass.NONE) {
      context.pollChanged();
      reader.beginExpired();
      read(Pass.LAST);
    }
  }

  private void complete() {
    delayed = false;
    deadline.clear();
    reader.end();
    if (wide) {
      connection.continueLater(() -> connection.responses().ready(this));
    } else {
      connection.responses().ready(this);
    }
  }

  @Override
  protected void discard() {
    delayed = false;
    pass = Pass.NONE;
    deadline.close();
    context.close();
  }

  @Override
  protected long fetchedBytes() {
    return isExempt() ? 0 : reader.bytes();
  }

  @Override
  protected void withhold() {
    context.withhold();
  }

  @Override
  protected boolean isExempt() {
    return request.fromFollower();
  }

  @Override
  protected short countedAs() {
    return request.fromFollower() ? LoopTraffic.FOLLOWER_FETCH : super.countedAs();
  }

  @Override
  protected boolean encode(Connection out, int throttleMs) {
    if (!encoding) {
      encoding = true;
      long nowNanos = clock.nanos();
      encoder.begin(correlationId, throttleMs, heldMicros(nowNanos), nowNanos);
    }
    while (!encoder.encodeSlice(out)) {
      if (context.isReserved()) {
        return false;
      }
    }
    encoding = false;
    context.release();
    return true;
  }

  /// How long a pipelined request has waited here; otherwise -1.
  private int heldMicros(long nowNanos) {
    return reader.isPipelined()
        ? Math.clamp((nowNanos - receivedNanos) / 1_000, 0, Integer.MAX_VALUE)
        : -1;
  }
}

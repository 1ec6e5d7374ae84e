package io.millrace.server.api.data;

import io.millrace.network.request.connection.Answer;
import io.millrace.network.request.connection.Progress;
import io.millrace.network.request.connection.RequestChannel;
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

/// A connection's Fetch request, from its session's update until its response is encoded.
///
/// ```
///  IDLE         --a request-->                          OPENING
///  OPENING      --its session has all its partitions--> FIRST_READ
///  FIRST_READ   --too little-->                         DELAYED
///  DELAYED      --partitions change-->                  CHANGED_READ
///  CHANGED_READ --too little-->                         DELAYED
///  CHANGED_READ --enough, with records to read again--> LAST_READ
///  DELAYED      --it expires-->                         LAST_READ
///  any read     --see tryComplete-->                    COMPLETED --> ENCODING --> IDLE
/// ```
///
/// Opening, reading and encoding yield between slices of partitions. A change or the expiration
/// during a read takes effect after it.
///
/// A connection handles one Fetch at a time, so it reuses one instance. Belongs to its loop.
final class DelayedFetch extends Answer {

  private static final long NANOS_PER_MS = 1_000_000;

  private enum State {
    IDLE,
    OPENING,
    FIRST_READ,
    DELAYED,
    CHANGED_READ,
    LAST_READ,
    COMPLETED,
    ENCODING
  }

  private final RequestChannel connection;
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
  private State state = State.IDLE;

  DelayedFetch(
      RequestChannel connection,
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
    this.deadline = new Deadline(connection.context(), this::onExpiration);
    this.watcher =
        new ProgressWatcher(connection.context().mailbox()) {
          @Override
          protected void onProgress() {
            onPartitionsChanged();
          }
        };
    connection.whenClosed(this, this::discard);
  }

  /// The request to fill before [#start].
  FetchRequest request() {
    return request;
  }

  Progress start(WireHeader header) {
    correlationId = header.correlationId();
    receivedNanos = clock.nanos();
    caller = header.caller();
    context.open(request, receivedNanos);
    state = State.OPENING;
    return enqueueIfOpen();
  }

  boolean isOpening() {
    return state == State.OPENING;
  }

  Progress continueOpening() {
    context.continueOpening(request, receivedNanos);
    return enqueueIfOpen();
  }

  /// The request's bytes are needed only until its session is open.
  private Progress enqueueIfOpen() {
    if (context.isOpening()) {
      return Progress.YIELD;
    }
    deadline.clear();
    connection.enqueue(this);
    connection.wake(this);
    return Progress.DONE;
  }

  /// The fetch completes in these cases:
  ///
  /// 1. It has no partitions, or it may not wait: `max.wait.ms` is 0, and no remote read is due.
  /// 2. Its partitions have `min.bytes` of records, or one of them has a result that must not wait,
  ///    such as most errors, or all of them are refused ([FetchReader#isSatisfied]).
  /// 3. Its wait has expired.
  /// 4. It comes from a follower, whose next request has arrived ([#onSuccessor]).
  @Override
  protected Progress tryComplete() {
    return switch (state) {
      case OPENING -> {
        reader.begin(Invariant.present(caller, "caller"));
        yield read(State.FIRST_READ);
      }
      case DELAYED -> {
        if (deadline.hasExpired()) { // Cases 3 and 4.
          context.pollChanged();
          reader.beginExpired();
          yield read(State.LAST_READ);
        }
        reader.beginChanged();
        yield read(State.CHANGED_READ);
      }
      case FIRST_READ, CHANGED_READ, LAST_READ -> {
        // The response of a read that took several turns begins in a turn of its own.
        Progress progress = read(state);
        yield state == State.COMPLETED ? Progress.YIELD : progress;
      }
      case COMPLETED -> Progress.DONE;
      case IDLE, ENCODING -> throw new IllegalStateException("a fetch cannot complete in " + state);
    };
  }

  private Progress read(State reading) {
    state = reading;
    while (!reader.readSlice()) {
      if (context.isReserved()) {
        return Progress.YIELD;
      }
    }
    if (state == State.FIRST_READ) {
      int waitMs = Math.max(request.maxWaitMs, reader.remoteWaitMs());
      if (context.hasPartitions() && waitMs > 0 && !reader.isSatisfied()) { // Cases 1 and 2.
        deadline.set(receivedNanos + waitMs * NANOS_PER_MS);
        Progress wait = delay();
        context.await(watcher);
        return wait;
      }
    } else if (state == State.CHANGED_READ && !reader.isSatisfied()) { // Case 2.
      return delay();
    } else if (state == State.CHANGED_READ && reader.hasReleasedRecords()) {
      reader.beginAll();
      return read(State.LAST_READ);
    }
    state = State.COMPLETED;
    deadline.clear();
    reader.end();
    return Progress.DONE;
  }

  private Progress delay() {
    state = State.DELAYED;
    reader.releaseRecords();
    return Progress.WAIT;
  }

  private void onPartitionsChanged() {
    connection.wakeInTurn(this);
  }

  private void onExpiration() {
    connection.wake(this);
  }

  /// A follower sends its next request early when it has something to acknowledge. Consumers wait
  /// in order, as with Kafka.
  @Override
  protected void onSuccessor() {
    if (request.fromFollower() || reader.isPipelined()) {
      deadline.expire();
    }
  }

  @Override
  protected void discard() {
    state = State.IDLE;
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
    if (state == State.COMPLETED) {
      state = State.ENCODING;
      long nowNanos = clock.nanos();
      encoder.begin(correlationId, throttleMs, heldMicros(nowNanos), nowNanos);
    }
    while (!encoder.encodeSlice(out)) {
      if (context.isReserved()) {
        return false;
      }
    }
    state = State.IDLE;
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

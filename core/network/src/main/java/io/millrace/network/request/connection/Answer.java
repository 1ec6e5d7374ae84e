package io.millrace.network.request.connection;

import io.millrace.runtime.Connection;

/// One request's place in the order of its connection's responses. Belongs to the connection's
/// loop.
///
/// ```
///  WAITING  --woken, and first in its queue: tryComplete-->  WAITING, YIELDED or COMPLETE
///  YIELDED  --a later turn: tryComplete-->                   WAITING, YIELDED or COMPLETE
///  COMPLETE --no memory, and it can be built again-->        WAITING
///  COMPLETE --memory and quota are taken-->                  ENCODING, one slice a turn
/// ```
public abstract class Answer {
  private enum State {
    WAITING,
    YIELDED,
    COMPLETE,
    ENCODING
  }

  private State state = State.WAITING;

  /// Whether an event has occurred since the last wait ended. One during a yield ends the next
  /// wait.
  private boolean woken;

  private short api;
  private long begunNanos;
  private long startedNanos;
  private long heldNanos;

  /// Notes whose answer it is, for the figures.
  final void begin(short forApi, long receivedNanos, long dispatchedNanos) {
    reset();
    api = forApi;
    begunNanos = receivedNanos;
    startedNanos = dispatchedNanos;
    heldNanos = 0;
  }

  /// The step in which the request came ends, and there is no answer yet.
  final void hold(long nowNanos) {
    heldNanos = Math.max(1, nowNanos - startedNanos);
  }

  /// The processing time until then; 0 if the request was answered within its step.
  long localNanos() {
    return heldNanos;
  }

  long queueNanos() {
    return startedNanos - begunNanos;
  }

  /// Whether the request waits for a service loop.
  boolean isQueued() {
    return false;
  }

  /// Whether the next request of the same API may start before this response.
  boolean allowsOverlap() {
    return false;
  }

  /// The weight of the request in the produce latency.
  protected long producedRecords() {
    return 0;
  }

  /// What the request's time counts for: an API's id, or [LoopTraffic#FOLLOWER_FETCH].
  protected short countedAs() {
    return api;
  }

  final short api() {
    return api;
  }

  final long begunNanos() {
    return begunNanos;
  }

  /// Whether it waits only for earlier responses, memory or its turn.
  final boolean isReady() {
    return state == State.WAITING ? woken : state != State.YIELDED;
  }

  final void reset() {
    state = State.WAITING;
    woken = false;
  }

  final void wake() {
    woken = true;
  }

  /// Calls [#tryComplete] if it is due.
  final Progress advance() {
    while (state == State.YIELDED || (state == State.WAITING && woken)) {
      woken &= state == State.YIELDED;
      Progress progress = tryComplete();
      if (progress instanceof Progress.Yield) {
        state = State.YIELDED;
        return progress;
      }
      state = progress instanceof Progress.Done ? State.COMPLETE : State.WAITING;
    }
    return state == State.WAITING ? Progress.WAIT : Progress.DONE;
  }

  final boolean isEncoding() {
    return state == State.ENCODING;
  }

  final void beginEncoding() {
    state = State.ENCODING;
  }

  /// Continues the work on the response, after [RequestChannel#wake] or a yield. Most responses are
  /// woken only when they are complete.
  protected Progress tryComplete() {
    return Progress.DONE;
  }

  /// How long the frame will be, where it may be more than [Connection#HIGH_MARK]; asked when it
  /// can be sent.
  protected int encodedBytes() {
    return 0;
  }

  /// There is no memory to encode it in. An answer that can be made again forgets what it has, is
  /// no longer ready, and is told by [#again].
  protected void postpone() {}

  /// Whether it waits for [#again].
  protected boolean isPostponed() {
    return false;
  }

  /// There is memory now.
  protected void again() {}

  /// Bytes of records for a client, which count against its quota. Asked when it can be sent.
  protected long fetchedBytes() {
    return 0;
  }

  /// The client has to wait for these bytes: it is sent an answer without them, and asks again.
  protected void withhold() {}

  /// False if the records are locked for the client. They are sent, and its next request waits.
  protected boolean canWithhold() {
    return true;
  }

  /// How long the controller has the client wait, in milliseconds.
  protected int demandedThrottleMs() {
    return 0;
  }

  /// Whether the request's time counts for nobody: other nodes ask for what the cluster needs.
  protected boolean isExempt() {
    return false;
  }

  /// Encodes the frame, length prefix included, to the connection's output. Called when all earlier
  /// responses have been encoded.
  ///
  /// @param throttleMs how long the client is to send nothing, for the response to say
  /// @return false after one slice of a wide response; it is called again in a later turn
  protected abstract boolean encode(Connection out, int throttleMs);

  /// The connection is gone or will not send this: gives back what the answer holds (file slices,
  /// places in waiting lists). Not called once [#encode] has finished, except for a late
  /// [RequestChannel#wake].
  protected abstract void discard();

  /// The client has sent another request, which cannot start before this one is answered: an answer
  /// that only waits for more to say may end its wait.
  protected void onSuccessor() {}
}

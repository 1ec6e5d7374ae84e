package io.millrace.network.request.connection;

import io.millrace.network.request.message.Overlap;
import io.millrace.network.request.traffic.LoopTraffic;
import io.millrace.runtime.Connection;
import io.millrace.runtime.DirectMemoryFullException;
import io.millrace.runtime.Faults;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection's responses in the order of its requests. Each is encoded when it can be sent,
/// all earlier ones are encoded, and there is memory for it. Belongs to the connection's loop.
public final class ResponseQueue {

  private static final Logger LOG = LoggerFactory.getLogger(ResponseQueue.class);

  /// Bytes that the client has not read, above which no further request is taken.
  static final int MAX_UNREAD_BYTES = 1 << 20;

  private static final int MAX_UNREAD_BYTES_IF_SHORT = 4 * 1024;

  /// Requests that wait for their response, above which no further one is taken.
  static final int MAX_PENDING = 512;

  private final WireConnection owner;
  private final RequestPath path;
  private final ConnectionMemory memory;
  private final ArrayDeque<Answer> pending = new ArrayDeque<>();

  /// Those that were added in the running step.
  private final ArrayList<Answer> added = new ArrayList<>(0);

  /// Whether the running step is the connection's own, which flushes at its end.
  private boolean receiving;

  private boolean flushQueued;

  private @Nullable Runnable encodeInTurn;

  /// Whether the first response is encoded in part, and its next slice is scheduled.
  private boolean sliced;

  private int throttleMs;

  // The current request. A suspended one adds its response in a later step.
  private short current;
  private long receivedNanos;
  private long startedNanos;

  ResponseQueue(WireConnection owner, RequestPath path, ConnectionMemory memory) {
    this.owner = owner;
    this.path = path;
    this.memory = memory;
  }

  int size() {
    return pending.size();
  }

  public boolean isEmpty() {
    return pending.isEmpty();
  }

  /// How many responses of this API are not ready.
  public int waiting(short api) {
    return count(answer -> answer.api() == api && !answer.isReady());
  }

  /// How many requests wait for a service loop.
  public int queuedRequests() {
    return count(Answer::isQueued);
  }

  /// How many responses wait for an earlier one, or for memory.
  public int queuedResponses() {
    return count(Answer::isReady);
  }

  private int count(Predicate<Answer> condition) {
    int count = 0;
    for (Answer answer : pending) {
      count += condition.test(answer) ? 1 : 0;
    }
    return count;
  }

  /// A request of this API is handled from now on.
  void onRequest(short api) {
    current = api;
    ConnectionTurns turns = owner.turns();
    receivedNanos = turns.receivedNanos();
    startedNanos = turns.startedNanos();
  }

  /// Gives the response to the request that is being handled the next place.
  public void add(Answer answer) {
    answer.begin(current, receivedNanos, startedNanos);
    pending.add(answer);
    added.add(answer);
  }

  /// Whether the client reads too little of what it is sent.
  boolean isUnread() {
    long bytes = owner.transport().queuedBytes();
    return bytes > MAX_UNREAD_BYTES
        || (bytes > MAX_UNREAD_BYTES_IF_SHORT
            && owner.context().memory().isShort()
            && !owner.account().isNode());
  }

  /// Whether a request of this API may start before all earlier ones are answered.
  boolean mayStart(short api) {
    Answer last = pending.peekLast();
    return last == null || (pending.size() < MAX_PENDING && Overlap.mayStart(api, last.api()));
  }

  /// The same for some API.
  boolean mayStartAny() {
    Answer last = pending.peekLast();
    return last == null || (pending.size() < MAX_PENDING && Overlap.isPossible(last.api()));
  }

  /// A request has come that cannot start before the last one is answered.
  void onSuccessor() {
    Answer last = pending.peekLast();
    if (last != null) {
      last.onSuccessor();
    }
  }

  /// The connection begins, or ends, a step that it flushes by itself.
  void setReceiving(boolean now) {
    receiving = now;
    if (!now) {
      hold();
    }
  }

  /// Notes for the figures when the last requests began to wait.
  private void hold() {
    if (!added.isEmpty() && !pending.isEmpty()) {
      long now = owner.turns().startedNanos();
      for (int i = Math.max(0, added.size() - pending.size()); i < added.size(); i++) {
        added.get(i).hold(now);
      }
    }
    added.clear();
  }

  /// A response that was added can be sent. On the loop.
  public void ready(Answer answer) {
    if (owner.isClosed()) {
      answer.discard();
      return;
    }
    answer.markReady();
    if (pending.peek() == answer) {
      encodeReady();
    }
  }

  /// Like [#ready], but on a busy loop the response is encoded in its application's turn. One sync
  /// or frame can complete the requests of thousands of connections.
  public void readyInTurn(Answer answer) {
    if (owner.isClosed()) {
      answer.discard();
      return;
    }
    answer.markReady();
    if (encodeInTurn == null) {
      encodeInTurn = owner.scheduled(this::encodeReady);
    }
    if (pending.peek() == answer) {
      encodeInTurn.run();
    }
  }

  /// There is memory that a response may have waited for.
  void onMemory() {
    Answer head = pending.peek();
    if (head != null && head.isPostponed()) {
      head.again();
    } else {
      encodeReady();
    }
  }

  private void flushSoon() {
    if (!receiving && !flushQueued && !owner.isClosed()) {
      flushQueued = true;
      owner.context().flushLater(owner);
    }
  }

  /// The flush that was asked for has come.
  void flushed() {
    flushQueued = false;
  }

  private void encodeReady() {
    while (!sliced && pending.peek() instanceof Answer head && head.isReady() && encode(head)) {
      flushSoon();
    }
  }

  private void encodeNextSlice() {
    if (pending.peek() instanceof Answer head && encode(head)) {
      flushSoon();
      encodeReady();
    }
  }

  /// A response that cannot be encoded costs its connection: those behind it could not be told
  /// apart from it.
  ///
  /// @return false if it waits for memory, or has failed
  private boolean encode(Answer answer) {
    Connection out = owner.transport();
    LoopTraffic traffic = owner.context().traffic();
    try {
      if (!sliced && !tryBegin(answer, out, traffic)) {
        return false;
      }
      pending.poll();
      long queuedBefore = out.queuedBytes();
      long errorsBefore = traffic.errors();
      sliced = !answer.encode(out, throttleMs);
      if (sliced) {
        pending.addFirst(answer);
        owner.continueLater(this::encodeNextSlice);
      }
      long bytes = Math.max(0, out.queuedBytes() - queuedBefore);
      owner.account().usage().onResponse(bytes, traffic.errors() - errorsBefore);
      return true;
    } catch (DirectMemoryFullException e) {
      path.counters().onClosedForMemory(1);
      owner.context().warn(LOG, "closing {}: {}", owner.id(), e.getMessage());
    } catch (RuntimeException | Error e) {
      Faults.contain(e);
      path.counters().onHandlerFault();
      LOG.error("a response to {} cannot be encoded: closing", owner.id(), e);
    }
    owner.close();
    return false;
  }

  /// Takes the response's memory, and counts it in the metrics and quotas.
  private boolean tryBegin(Answer answer, Connection out, LoopTraffic traffic) {
    int bytes = answer.encodedBytes();
    if (needsHeap(bytes, out) && !memory.mayEncode(bytes, isLast(out))) {
      answer.postpone();
      path.watchMemory();
      return false;
    }
    traffic.onAnswer(
        answer.countedAs(),
        answer.begunNanos(),
        answer.queueNanos(),
        answer.localNanos(),
        answer.producedRecords());
    throttleMs = owner.throttle().onAnswer(answer);
    if (throttleMs > 0) {
      traffic.onThrottle(answer.countedAs(), throttleMs);
    }
    return true;
  }

  /// Whether a response is encoded on the heap, where it may have to wait for memory.
  static boolean needsHeap(int bytes, Connection out) {
    return bytes > Connection.COPIED_BYTES && bytes > out.maxDirectBytes();
  }

  private boolean isLast(Connection out) {
    return pending.size() == 1 && out.queuedBytes() <= out.maxDirectBytes() / 2;
  }

  /// The connection is gone.
  void discard() {
    for (@Nullable Answer answer = pending.poll(); answer != null; answer = pending.poll()) {
      answer.discard();
    }
  }
}

package io.millrace.network.request.connection;

import io.millrace.network.request.message.Overlap;
import io.millrace.network.request.traffic.LoopTraffic;
import io.millrace.runtime.Connection;
import io.millrace.runtime.DirectMemoryFullException;
import io.millrace.runtime.Faults;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiKeys;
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

  private final RequestChannel connection;
  private final LoopContext context;
  private final Connection out;
  private final ClientAccount account;
  private final ConnectionMemory memory;
  private final Throttle throttle;
  private final ConnectionTurns turns;
  private final Runnable onThrottled;
  private final Runnable onFlushed;
  private final LoopContext.Flusher flusher = this::flush;
  private final ArrayDeque<Answer> pending = new ArrayDeque<>();

  /// Those that were added in the running step.
  private final ArrayList<Answer> added = new ArrayList<>(0);

  /// Whether the running step is the connection's own, which flushes at its end.
  private boolean receiving;

  private boolean flushQueued;

  private @Nullable Runnable flushInTurn;
  private @Nullable Runnable advanceInTurn;

  /// Whether the next slice of the first response is scheduled.
  private boolean yielded;

  private int throttleMs;

  // The current request. A suspended one adds its response in a later step.
  private short current;
  private long receivedNanos;
  private long startedNanos;

  /// @param onThrottled runs when a response tells its client to wait
  /// @param onFlushed runs after a flush outside of the connection's own step
  ResponseQueue(
      RequestChannel connection,
      Connection out,
      ClientAccount account,
      ConnectionMemory memory,
      Throttle throttle,
      ConnectionTurns turns,
      Runnable onThrottled,
      Runnable onFlushed) {
    this.connection = connection;
    this.context = connection.context();
    this.out = out;
    this.account = account;
    this.memory = memory;
    this.throttle = throttle;
    this.turns = turns;
    this.onThrottled = onThrottled;
    this.onFlushed = onFlushed;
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

  /// Whether a Produce request awaits its response.
  boolean hasWrites() {
    return count(answer -> answer.api() == ApiKeys.PRODUCE.id) > 0;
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
    receivedNanos = turns.receivedNanos();
    startedNanos = turns.startedNanos();
  }

  /// Gives the response to the request that is being handled the next place.
  void add(Answer answer) {
    answer.begin(current, receivedNanos, startedNanos);
    pending.add(answer);
    added.add(answer);
  }

  /// Whether the client reads too little of what it is sent.
  boolean isUnread() {
    long bytes = out.queuedBytes();
    return bytes > MAX_UNREAD_BYTES
        || (bytes > MAX_UNREAD_BYTES_IF_SHORT && context.memory().isShort() && !account.isNode());
  }

  /// Whether a request of this API may start before all earlier ones are answered.
  boolean mayStart(short api) {
    Answer last = pending.peekLast();
    return last == null
        || (pending.size() < MAX_PENDING
            && (Overlap.mayStart(api, last.api()) || (api == last.api() && last.allowsOverlap())));
  }

  /// The same for some API.
  boolean mayStartAny() {
    Answer last = pending.peekLast();
    return last == null
        || (pending.size() < MAX_PENDING
            && (Overlap.isPossible(last.api()) || last.allowsOverlap()));
  }

  /// A request has come that cannot start before the last one is answered.
  void onSuccessor() {
    Answer last = pending.peekLast();
    if (last != null) {
      last.onSuccessor();
    }
  }

  /// The connection begins a step that it flushes by itself.
  void beginReceive() {
    receiving = true;
  }

  /// Notes for the metrics when the step's requests began to wait.
  void endReceive() {
    receiving = false;
    for (int i = Math.max(0, added.size() - pending.size()); i < added.size(); i++) {
      added.get(i).hold(turns.startedNanos());
    }
    added.clear();
  }

  /// See [RequestChannel#wake].
  void wake(Answer answer) {
    if (markWoken(answer)) {
      advance();
    }
  }

  void wakeInTurn(Answer answer) {
    if (markWoken(answer)) {
      if (advanceInTurn == null) {
        advanceInTurn = turns.scheduled(this::advance);
      }
      advanceInTurn.run();
    }
  }

  /// @return whether the response is the first in the queue
  private boolean markWoken(Answer answer) {
    if (connection.isClosed()) {
      answer.discard();
      return false;
    }
    answer.wake();
    return pending.peek() == answer;
  }

  /// There is memory that a response may have waited for.
  void onMemory() {
    if (pending.peek() instanceof Answer first && first.isPostponed()) {
      first.again();
    } else {
      advance();
    }
  }

  /// Completes and encodes responses, in order, until one yields or waits.
  private void advance() {
    Progress progress = Progress.DONE;
    while (progress instanceof Progress.Done
        && !yielded
        && pending.peek() instanceof Answer first) {
      progress = first.advance();
      if (progress instanceof Progress.Done) {
        progress = encode(first);
      }
    }
    if (progress instanceof Progress.Yield) {
      yielded = true;
      Runnable nextSlice =
          turns.scheduled(() -> {
            yielded = false;
            advance();
          });
      context.loop().executeAfterPoll(() -> context.step(nextSlice));
    }
  }

  private void flush(boolean inTurn) {
    if (inTurn) {
      if (flushInTurn == null) {
        flushInTurn = turns.scheduled(() -> flush(false));
      }
      flushInTurn.run();
    } else if (!connection.isClosed()) {
      flushQueued = false;
      out.flush();
      onFlushed.run();
    }
  }

  /// A response that cannot be encoded costs its connection: those behind it could not be told
  /// apart from it.
  private Progress encode(Answer answer) {
    LoopTraffic traffic = context.traffic();
    try {
      if (!answer.isEncoding() && !tryBegin(answer, traffic)) {
        return Progress.WAIT;
      }
      pending.poll();
      long queuedBefore = out.queuedBytes();
      long errorsBefore = traffic.errors();
      boolean whole = answer.encode(out, throttleMs);
      if (!whole) {
        pending.addFirst(answer);
      }
      long bytes = Math.max(0, out.queuedBytes() - queuedBefore);
      account.usage().onResponse(bytes, traffic.errors() - errorsBefore);
      if (!receiving && !flushQueued) {
        flushQueued = true;
        context.flushLater(flusher);
      }
      return whole ? Progress.DONE : Progress.YIELD;
    } catch (DirectMemoryFullException e) {
      context.counters().onClosedForMemory(1);
      context.warn(LOG, "closing {}: {}", connection.id(), e.getMessage());
    } catch (RuntimeException | Error e) {
      Faults.contain(e);
      context.counters().onHandlerFault();
      LOG.error("a response to {} cannot be encoded: closing", connection.id(), e);
    }
    connection.close();
    return Progress.WAIT;
  }

  /// Takes the response's memory, and counts it in the metrics and quotas.
  private boolean tryBegin(Answer answer, LoopTraffic traffic) {
    int bytes = answer.encodedBytes();
    if (needsHeap(bytes, out) && !memory.mayEncode(bytes, isLast())) {
      answer.postpone();
      context.node().loops().watchMemory();
      return false;
    }
    answer.beginEncoding();
    traffic.onAnswer(
        answer.countedAs(),
        answer.begunNanos(),
        answer.queueNanos(),
        answer.localNanos(),
        answer.producedRecords());
    throttleMs = throttle.onAnswer(answer);
    if (throttleMs > 0) {
      traffic.onThrottle(answer.countedAs(), throttleMs);
      onThrottled.run();
    }
    return true;
  }

  /// Whether a response is encoded on the heap, where it may have to wait for memory.
  static boolean needsHeap(int bytes, Connection out) {
    return bytes > Connection.COPIED_BYTES && bytes > out.maxDirectBytes();
  }

  private boolean isLast() {
    return pending.size() == 1 && out.queuedBytes() <= out.maxDirectBytes() / 2;
  }

  /// The connection is gone.
  void discard() {
    for (@Nullable Answer answer = pending.poll(); answer != null; answer = pending.poll()) {
      answer.discard();
    }
  }
}

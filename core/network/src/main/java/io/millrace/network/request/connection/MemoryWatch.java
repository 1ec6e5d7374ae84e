package io.millrace.network.request.connection;

import io.millrace.network.request.connection.LoopConnections.Candidate;
import io.millrace.network.request.memory.Pace;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sees to it that clients that do not go on hold no memory that others need. One for each loop.
///
/// - Small unfinished requests and unread answers are added up. Over the loop's share, stalled
///   connections are closed: those of clients that have not signed in first, then those silent
///   longest. Others are closed only beyond twice the share.
/// - While somebody waits for a [io.millrace.network.request.memory.MemoryShare], those that hold
///   some of it have to go on.
final class MemoryWatch {

  private static final Logger LOG = LoggerFactory.getLogger(MemoryWatch.class);

  private static final long SECOND_NANOS = 1_000_000_000L;

  /// The kernel reports a slow reader's progress only when a third of its send buffer is free.
  private static final long SEND_STALL_NANOS = 30 * SECOND_NANOS;

  private final EventLoop loop;
  private final Clock clock;
  private final LoopConnections connections;
  private final RequestPath path;
  private final long limit;
  private long held;

  /// Responses on the heap that wait for their turn.
  private long queuedResponseBytes;

  /// Whether [#relieve] was posted, and whether it comes in a second.
  private boolean relieving;

  private boolean timed;

  private boolean watching;
  private long watchingSince;

  MemoryWatch(EventLoop loop, Clock clock, LoopConnections connections, RequestPath path) {
    this.loop = loop;
    this.clock = clock;
    this.connections = connections;
    this.path = path;
    this.limit = path.shares().loopBytes();
  }

  /// Bytes that this loop's connections hold, large requests aside.
  long held() {
    return held;
  }

  /// Whether more requests should not be kept in memory.
  boolean isShort() {
    return held > limit / 4 * 3;
  }

  boolean tryQueueResponse(int bytes) {
    if (queuedResponseBytes + bytes > path.shares().heapBytes() / 8 / path.contexts().size()) {
      return false;
    }
    queuedResponseBytes += bytes;
    return true;
  }

  void onResponseDequeued(int bytes) {
    queuedResponseBytes -= bytes;
  }

  /// A connection holds more, or less.
  void add(long bytes) {
    held += bytes;
    if (held > (timed ? 2 * limit : limit)) {
      maybeRelieve();
    }
  }

  private void maybeRelieve() {
    if (!relieving) {
      relieving = true;
      var holders = new PriorityQueue<>(Candidate.ORDER);
      loop.execute(() -> connections.scan(it -> collect(it, holders), () -> relieve(holders)));
    }
  }

  private void collect(WireConnection connection, Queue<Candidate> holders) {
    connection.memory().recount();
    connection.activity().noteReading();
    if (connection.memory().counted() > 0 && (held > 2 * limit || isStalled(connection))) {
      holders.add(new Candidate(connection));
    }
  }

  private boolean isStalled(WireConnection connection) {
    boolean receiving = connection.transport().queuedBytes() == 0 && connection.pauses().isEmpty();
    return clock.nanos() - connection.activity().lastNanos()
        >= (receiving ? Pace.RECEIVE_STALL_NANOS : SEND_STALL_NANOS);
  }

  private void relieve(Queue<Candidate> holders) {
    int closed = 0;
    if (held > limit) {
      long enoughForActive = held > 2 * limit ? limit / 2 * 3 : 2 * limit;
      while (isShort() && holders.poll() instanceof Candidate next) {
        WireConnection connection = next.connection();
        if (connection.memory().counted() > 0
            && (held > enoughForActive || isStalled(connection))) {
          connection.close();
          closed++;
        }
      }
    }
    relieving = false;
    report(closed, "unfinished requests and unread responses");
    if (held > limit && !timed) {
      timed = true;
      loop.schedule(
          SECOND_NANOS,
          () -> {
            timed = false;
            maybeRelieve();
          });
    }
  }

  /// Somebody waits for memory.
  void start() {
    if (!watching) {
      watching = true;
      watchingSince = clock.nanos();
      loop.schedule(SECOND_NANOS, this::closeStalled);
    }
  }

  private void closeStalled() {
    long now = clock.nanos();
    List<WireConnection> slow = new ArrayList<>();
    connections.scan(
        connection -> {
          if (connection.memory().isStalled(now, watchingSince)) {
            connection.close();
            slow.add(connection);
          }
        },
        () -> afterClosing(slow.size()));
  }

  private void afterClosing(int closed) {
    report(closed, "large requests or responses, and stalled while other connections waited");
    if (path.isMemoryShort()) {
      loop.schedule(SECOND_NANOS, this::closeStalled);
    } else {
      watching = false;
    }
  }

  private void report(int closed, String held) {
    if (closed > 0) {
      path.counters().onClosedForMemory(closed);
      LOG.warn(
          "closed {} connections that held {}; -XX:MaxDirectMemorySize and -Xmx (MILLRACE_OPTS) set"
              + " how much memory there is",
          closed,
          held);
    }
  }
}

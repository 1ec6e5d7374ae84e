package io.millrace.network.request.connection;

import io.millrace.network.request.connection.LoopConnections.Candidate;
import io.millrace.network.request.memory.Pace;
import io.millrace.network.request.traffic.ApplicationUsage;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bounds the memory of one loop's small unfinished requests and unread responses.
///
/// | held, to the loop's share | consequence |
/// |---|---|
/// | 3/4 | requests over 32 KiB claim their memory, and none starts behind an unread response |
/// | 1 | stalled connections are closed: unauthenticated ones first, then the longest idle |
/// | 2 | small requests claim their memory too, and the largest applications are not read |
///
/// Unidentified connections are always read, since one may be a node's. The oldest are closed if
/// they alone hold twice the share.
///
/// It also closes stalled holders of a [io.millrace.network.request.memory.MemoryShare] for which
/// others wait.
final class MemoryWatch {

  private static final Logger LOG = LoggerFactory.getLogger(MemoryWatch.class);

  private static final long SECOND_NANOS = 1_000_000_000L;

  /// The kernel reports a slow reader's progress only when a third of its send buffer is free.
  private static final long SEND_STALL_NANOS = 30 * SECOND_NANOS;

  // Deferred connections are resumed gradually, because each may read at once.
  private static final long RESUME_INTERVAL_NANOS = 10_000_000L;
  private static final int FIRST_READ_BYTES = 16 * 1024;
  private static final int MAX_RESUMED = 128;

  private final EventLoop loop;
  private final Clock clock;
  private final LoopConnections connections;
  private final RequestPath path;
  private final long limit;

  private final LinkedHashSet<WireConnection> deferred = new LinkedHashSet<>();
  private long held;
  private long heldByUnidentified;
  private int holdingApplications;
  private long heldAtLastScan;
  private boolean resuming;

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

  boolean isExhausted() {
    return held > 2 * limit;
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
  ///
  /// @param owner null for an unidentified connection
  void add(@Nullable ApplicationUsage owner, long bytes) {
    if (bytes == 0) {
      return;
    }
    held += bytes;
    if (owner == null) {
      heldByUnidentified += bytes;
    } else {
      long before = owner.heldBytes();
      owner.addHeldBytes(bytes);
      holdingApplications += Long.signum(before + bytes) - Long.signum(before);
    }
    heldAtLastScan = Math.min(heldAtLastScan, held);
    if (held > (timed ? Math.max(2 * limit, heldAtLastScan + limit / 8) : limit)) {
      maybeRelieve();
    }
  }

  /// Queues a connection that holds nothing, if its application holds at least the average.
  boolean tryDefer(WireConnection connection) {
    ClientAccount account = connection.account();
    if (connection.isClosed()
        || account.isNode()
        || !account.isIdentified()
        || account.usage().heldBytes() * holdingApplications
            < Math.max(limit, held - heldByUnidentified)) {
      return false;
    }
    deferred.add(connection);
    maybeScheduleResume();
    return true;
  }

  void cancelDeferral(WireConnection connection) {
    deferred.remove(connection);
  }

  private void maybeScheduleResume() {
    if (!resuming && !deferred.isEmpty()) {
      resuming = true;
      loop.schedule(RESUME_INTERVAL_NANOS, this::resume);
    }
  }

  private void resume() {
    resuming = false;
    int count = Math.clamp(Math.ceilDiv(2 * limit - held, FIRST_READ_BYTES), 0, MAX_RESUMED);
    for (; count > 0 && !deferred.isEmpty(); count--) {
      deferred.removeFirst().memory().endDeferral();
    }
    maybeScheduleResume();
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
    if (connection.memory().counted() > 0
        && (!connection.account().isIdentified() || isStalled(connection))) {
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
      long maxUnidentified = heldByUnidentified > 2 * limit ? limit / 2 * 3 : 2 * limit;
      while (isShort() && holders.poll() instanceof Candidate next) {
        WireConnection connection = next.connection();
        if (connection.memory().counted() > 0
            && ((heldByUnidentified > maxUnidentified && !connection.account().isIdentified())
                || isStalled(connection))) {
          connection.close();
          closed++;
        }
      }
    }
    relieving = false;
    heldAtLastScan = held;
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

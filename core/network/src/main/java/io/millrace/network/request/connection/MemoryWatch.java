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

/// Closes stalled connections of one loop while its [LoopMemory] is beyond its share.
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

  private final EventLoop loop;
  private final NodeContext node;
  private final Clock clock;
  private final LoopConnections connections;
  private final LoopMemory memory;
  private final long limit;
  private long heldAtLastScan;

  /// Whether [#relieve] was posted, and whether it comes in a second.
  private boolean relieving;

  private boolean timed;

  private boolean watching;
  private long watchingSince;

  MemoryWatch(LoopConnections connections) {
    this.connections = connections;
    this.loop = connections.context().loop();
    this.node = connections.context().node();
    this.clock = node.clock();
    this.memory = connections.context().memory();
    this.limit = node.shares().loopBytes();
    memory.setListener(this::onChange);
  }

  private void onChange() {
    heldAtLastScan = Math.min(heldAtLastScan, memory.held());
    if (memory.held() > (timed ? Math.max(2 * limit, heldAtLastScan + limit / 8) : limit)) {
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
    connection.pauses().recountMemory();
    connection.sampleActivity();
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
    if (memory.held() > limit) {
      long maxUnidentified = memory.heldByUnidentified() > 2 * limit ? limit / 2 * 3 : 2 * limit;
      while (memory.isShort() && holders.poll() instanceof Candidate next) {
        WireConnection connection = next.connection();
        if (connection.memory().counted() > 0
            && ((memory.heldByUnidentified() > maxUnidentified
                    && !connection.account().isIdentified())
                || isStalled(connection))) {
          connection.close();
          closed++;
        }
      }
    }
    relieving = false;
    heldAtLastScan = memory.held();
    report(closed, "unfinished requests and unread responses");
    if (memory.held() > limit && !timed) {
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
          if (connection.memory().isStalled(now, watchingSince, connection.pauses().isEmpty())) {
            connection.close();
            slow.add(connection);
          }
        },
        () -> afterClosing(slow.size()));
  }

  private void afterClosing(int closed) {
    report(closed, "large requests or responses, and stalled while other connections waited");
    if (node.isMemoryShort()) {
      loop.schedule(SECOND_NANOS, this::closeStalled);
    } else {
      watching = false;
    }
  }

  private void report(int closed, String held) {
    if (closed > 0) {
      node.counters().onClosedForMemory(closed);
      LOG.warn(
          "closed {} connections that held {}; -XX:MaxDirectMemorySize and -Xmx (MILLRACE_OPTS) set"
              + " how much memory there is",
          closed,
          held);
    }
  }
}

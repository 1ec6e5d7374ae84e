package io.millrace.network.request.connection;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sees to it that clients that do not go on hold no memory that others need. One for each loop.
///
/// - Small unfinished requests and unread answers are added up. Over the loop's share, connections
///   are closed: those of clients that have not signed in first, then those silent longest.
/// - While somebody waits for a [io.millrace.network.request.memory.MemoryShare], those that hold
///   some of it have to go on.
final class MemoryWatch {

  private static final Logger LOG = LoggerFactory.getLogger(MemoryWatch.class);

  private static final long SECOND_NANOS = 1_000_000_000L;

  private final EventLoop loop;
  private final Clock clock;
  private final Collection<WireConnection> connections;
  private final RequestPath path;
  private final long limit;
  private long held;

  /// Whether [#relieve] was posted, and whether it comes in a second.
  private boolean relieving;

  private boolean timed;

  private boolean watching;
  private long watchingSince;

  MemoryWatch(
      EventLoop loop, Clock clock, Collection<WireConnection> connections, RequestPath path) {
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

  /// A connection holds more, or less.
  void add(long bytes) {
    held += bytes;
    if (held > (timed ? 2 * limit : limit) && !relieving) {
      relieving = true;
      loop.execute(this::relieve);
    }
  }

  private void relieve() {
    relieving = false;
    List<WireConnection> holders = new ArrayList<>();
    for (WireConnection connection : connections) {
      connection.memory().recount();
      connection.activity().noteReading();
      if (connection.memory().counted() > 0) {
        holders.add(connection);
      }
    }
    long now = clock.nanos();
    int closed = 0;
    if (held > limit) {
      long enoughForActive = held > 2 * limit ? limit / 2 * 3 : 2 * limit;
      holders.sort(
          Comparator.comparing((WireConnection it) -> !it.isOfStranger())
              .thenComparingLong(it -> it.activity().lastNanos()));
      for (WireConnection connection : holders) {
        boolean isSilent = now - connection.activity().lastNanos() >= SECOND_NANOS;
        if (held <= limit / 4 * 3) {
          break;
        }
        if (!isSilent && held <= enoughForActive) {
          continue;
        }
        connection.close();
        closed++;
      }
    }
    report(closed, "unfinished requests and unread responses");
    if (held > limit && !timed) {
      timed = true;
      loop.schedule(
          SECOND_NANOS,
          () -> {
            timed = false;
            relieve();
          });
    }
  }

  /// Somebody waits for memory.
  void start() {
    if (!watching) {
      watching = true;
      watchingSince = clock.nanos();
      loop.schedule(SECOND_NANOS, this::closeTooSlow);
    }
  }

  private void closeTooSlow() {
    long now = clock.nanos();
    int closed = 0;
    for (WireConnection connection : connections.toArray(WireConnection[]::new)) {
      if (connection.memory().isTooSlow(now, watchingSince)) {
        connection.close();
        closed++;
      }
    }
    report(closed, "large requests or responses, and stalled while other connections waited");
    if (path.isMemoryShort()) {
      loop.schedule(SECOND_NANOS, this::closeTooSlow);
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

package io.millrace.network.request.connection;

import io.millrace.runtime.Clock;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// When a connection's client was active last. Belongs to the connection's loop.
final class Activity {

  private static final Logger LOG = LoggerFactory.getLogger(Activity.class);

  private final Clock clock;
  private long lastNanos;
  private long respondedNanos;
  private long unreadBytes;

  Activity(Clock clock) {
    this.clock = clock;
    this.lastNanos = clock.nanos();
    this.respondedNanos = lastNanos;
  }

  /// The client has sent something.
  void note(long nowNanos) {
    lastNanos = nowNanos;
  }

  /// A response has left, later than its request arrived.
  void onResponse() {
    respondedNanos = clock.nanos();
  }

  /// A client that reads its responses is active, though it sends nothing, and so is one that the
  /// node has wait for memory, its turn or its quota.
  void sample(long unread, boolean waitsForNode) {
    if (unread != unreadBytes || waitsForNode) {
      unreadBytes = unread;
      note(clock.nanos());
    }
  }

  long lastNanos() {
    return lastNanos;
  }

  /// Whether the client has sent and read nothing for `connections.max.idle.ms`. As in Kafka, the
  /// connection is then closed, whatever it waits for.
  boolean isExpired(long maxIdleMs, String connectionId, Set<Pause> pauses) {
    long nowNanos = clock.nanos();
    long idleMs = Math.min(nowNanos - lastNanos, nowNanos - respondedNanos) / 1_000_000;
    boolean expired = maxIdleMs > 0 && idleMs > maxIdleMs;
    if (expired) {
      LOG.debug("closing {}: idle for {} ms, not read for {}", connectionId, idleMs, pauses);
    }
    return expired;
  }
}

package io.millrace.network.request.connection;

import io.millrace.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// When a connection's client was active last. Belongs to the connection's loop.
final class Activity {

  private static final Logger LOG = LoggerFactory.getLogger(Activity.class);

  private final WireConnection connection;
  private final Clock clock;
  private long lastNanos;
  private long unreadBytes;

  Activity(WireConnection connection, Clock clock) {
    this.connection = connection;
    this.clock = clock;
    this.lastNanos = clock.nanos();
  }

  /// The client has sent something.
  void note(long nowNanos) {
    lastNanos = nowNanos;
  }

  /// A client that reads its responses is active, though it sends nothing, and so is one that the
  /// node has wait for memory, its turn or its quota.
  void noteReading() {
    long unread = connection.transport().queuedBytes();
    if (unread != unreadBytes
        || connection.memory().isWaitingForOthers()
        || connection.pauses().reasons().contains(Pause.SCHEDULED)
        || connection.throttle().isMuted()) {
      unreadBytes = unread;
      note(clock.nanos());
    }
  }

  long lastNanos() {
    return lastNanos;
  }

  /// Closes the connection after `connections.max.idle.ms` in which the client has sent nothing and
  /// read nothing, whatever it waits for, as Kafka does.
  void closeIfIdle() {
    noteReading();
    long idleMs = (clock.nanos() - lastNanos) / 1_000_000;
    long mostMs = connection.listener().maxIdleMs();
    if (connection.admission().isAdmitted() && mostMs > 0 && idleMs > mostMs) {
      LOG.debug(
          "closing {}: idle for {} ms, not read for {}",
          connection.id(),
          idleMs,
          connection.pauses().reasons());
      connection.close();
    }
  }
}

package io.millrace.metadata.controller;

import io.millrace.runtime.Clock;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.BrokerRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether a registration may replace one whose session has not expired. A shared directory
/// id is necessary but not sufficient, because a copy of the disk has it too. Owned by the
/// controller's thread.
final class BrokerRestarts {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerRestarts.class);
  private static final int REMEMBERED = 1_024;

  private final int controllerId;
  private final Clock clock;
  private final long sessionTimeoutNanos;

  /// A process that is registered again after it was replaced is alive, and keeps its session.
  private final LinkedHashSet<Uuid> replaced = new LinkedHashSet<>();

  /// By broker id, the last process that was logged as refused.
  private final Map<Integer, Uuid> reported = new TreeMap<>();

  /// By broker id: its last heartbeat, or else the first attempt to replace it.
  private final Map<Integer, Long> silentSinceNanos = new ConcurrentHashMap<>();

  BrokerRestarts(int controllerId, Clock clock, long sessionTimeoutNanos) {
    this.controllerId = controllerId;
    this.clock = clock;
    this.sessionTimeoutNanos = sessionTimeoutNanos;
  }

  /// Any thread.
  void onHeartbeat(int brokerId) {
    silentSinceNanos.put(brokerId, clock.nanos());
  }

  /// Heartbeats went to another controller until now. Any thread.
  void onElected() {
    silentSinceNanos.clear();
  }

  boolean replaces(BrokerRegistrationRequestData request, BrokerRegistration former) {
    if (replaced.size() > REMEMBERED) {
      replaced.removeFirst();
    }
    if (former.directories().stream().noneMatch(request.logDirs()::contains)) {
      return false;
    }
    boolean mayHaveEnded =
        former.id() == controllerId
            || former.fenced()
            || hasSameListeners(request, former)
            || isSilent(former.id());
    if (mayHaveEnded && replaced.add(former.incarnationId())) {
      return true;
    }
    if (!request.incarnationId().equals(reported.put(former.id(), request.incarnationId()))) {
      LOG.warn(
          "Broker {} at {} has the log directories of the broker at {}, and may be a copy. It is refused until that broker's session expires",
          former.id(),
          request.listeners().stream()
              .map(it -> Utils.formatAddress(it.host(), it.port()))
              .toList(),
          former.listeners().values().stream()
              .map(it -> Utils.formatAddress(it.host(), it.port()))
              .toList());
    }
    return false;
  }

  /// Ignores the extensions of [BrokerSessionLengths].
  private boolean isSilent(int brokerId) {
    long now = clock.nanos();
    return now - silentSinceNanos.computeIfAbsent(brokerId, _ -> now) >= sessionTimeoutNanos;
  }

  private static boolean hasSameListeners(
      BrokerRegistrationRequestData request, BrokerRegistration former) {
    return request.listeners().stream()
        .allMatch(listener ->
            former.listeners().get(listener.name()) instanceof Endpoint endpoint
                && endpoint.host().equals(listener.host())
                && endpoint.port() == listener.port());
  }
}

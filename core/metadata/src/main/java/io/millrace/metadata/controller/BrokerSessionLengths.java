package io.millrace.metadata.controller;

import io.millrace.metadata.controller.SessionLength.Facts;
import io.millrace.metadata.controller.SessionLength.Reason;
import io.millrace.metadata.raft.ControllerLinks;
import io.millrace.peer.RoundTrip;
import io.millrace.runtime.Clock;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;

/// Records the facts that decide each broker's [SessionLength], and passes the result to Kafka's
/// controller, which knows only one length for all. Thread-safe.
final class BrokerSessionLengths {

  /// A broker that was away for longer has not sent its heartbeats slowly.
  private static final long LONGEST_GAP_NANOS = 4_000_000_000L;

  /// Makes the controller take a broker's last heartbeat for one that comes so long after now.
  interface Extension {
    void extend(int brokerId, long brokerEpoch, long nanos);
  }

  private static final class Session {
    final Set<Reason> reasons = EnumSet.noneOf(Reason.class);
    final RoundTrip gaps = new RoundTrip();
    long startNanos;
    long heartbeats;
    long linkNanos = -1;

    Facts facts() {
      return new Facts(reasons, heartbeats, gaps.longestNanos(), linkNanos);
    }
  }

  private final Clock clock;
  private final SessionLength length;
  private final IntPredicate mayRunKafka;
  private final Extension extension;

  /// By broker id, since this controller was elected.
  private final Map<Integer, Session> sessions = new TreeMap<>();

  BrokerSessionLengths(
      Clock clock, SessionLength length, IntPredicate mayRunKafka, Extension extension) {
    this.clock = clock;
    this.length = length;
    this.mayRunKafka = mayRunKafka;
    this.extension = extension;
  }

  synchronized void onHeartbeat(BrokerHeartbeatRequestData request) {
    long now = clock.nanos();
    Session session = sessions.computeIfAbsent(request.brokerId(), _ -> new Session());
    if (session.heartbeats++ > 0) {
      session.gaps.answered(Math.clamp(now - session.startNanos, 0, LONGEST_GAP_NANOS), 0);
    }
    start(session, request.brokerId(), PlainWrites.areReported(request), now);
    apply(session, request.brokerId(), request.brokerEpoch(), now);
  }

  /// This controller is about to become active.
  synchronized void onElected() {
    sessions.clear();
  }

  /// This controller has become active.
  ///
  /// @param formerId of the active controller before it; negative if there was no other
  /// @param silentNanos how long that node had been silent at the election
  /// @param plainWrites whether it had reported [PlainWrites]
  synchronized void onActive(
      ControllerLinks links,
      MetadataImage image,
      int formerId,
      long silentNanos,
      boolean plainWrites) {
    long now = clock.nanos();
    for (BrokerRegistration broker : image.cluster().brokers().values()) {
      if (broker.fenced()) {
        continue;
      }
      Session session = sessions.computeIfAbsent(broker.id(), _ -> new Session());
      if (session.heartbeats == 0) {
        boolean isFormer = broker.id() == formerId;
        start(session, broker.id(), isFormer && plainWrites, now);
        session.linkNanos = links.usualNanos(broker.id());
        session.startNanos -= isFormer ? length.inheritedNanos(session.facts(), silentNanos) : 0;
      }
      apply(session, broker.id(), broker.epoch(), now);
    }
  }

  /// Records a reason that holds until the broker's next heartbeat.
  synchronized void addReason(BrokerRegistration broker, Reason reason) {
    if (sessions.get(broker.id()) instanceof Session session) {
      session.reasons.add(reason);
      apply(session, broker.id(), broker.epoch(), clock.nanos());
    }
  }

  /// The brokers whose shortest session is about to end or has ended, and whose longest has not.
  synchronized Set<Integer> silent() {
    Set<Integer> silent = new TreeSet<>();
    long now = clock.nanos();
    sessions.forEach((broker, session) -> {
      long nanos = now - session.startNanos;
      if (nanos >= length.shortestNanos() * 3 / 5 && nanos < SessionLength.LONGEST_NANOS) {
        silent.add(broker);
      }
    });
    return length.fixed() ? Set.of() : silent;
  }

  private void start(Session session, int broker, boolean plainWrites, long nowNanos) {
    session.startNanos = nowNanos;
    session.reasons.clear();
    if (mayRunKafka.test(broker)) {
      session.reasons.add(Reason.KAFKA_BROKER);
    }
    if (plainWrites) {
      session.reasons.add(Reason.PLAIN_WRITES);
    }
  }

  private void apply(Session session, int broker, long brokerEpoch, long nowNanos) {
    long leftNanos = session.startNanos + length.nanos(session.facts()) - nowNanos;
    if (leftNanos != length.shortestNanos()) {
      extension.extend(broker, brokerEpoch, leftNanos - length.shortestNanos());
    }
  }
}

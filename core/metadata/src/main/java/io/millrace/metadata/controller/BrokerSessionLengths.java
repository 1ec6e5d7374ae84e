package io.millrace.metadata.controller;

import io.millrace.metadata.raft.ControllerLinks;
import io.millrace.runtime.Clock;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;

/// Gives brokers longer sessions where their heartbeats take their time, so that a slow link or a
/// starved process is not taken for a dead broker. `broker.session.timeout.ms` is the least, and
/// Kafka's default of nine seconds the most. Where the configuration sets the session, it holds as
/// it is.
///
/// - The time between a broker's heartbeats is smoothed as TCP smooths its round trips. A session
///   lasts as long as that time hardly ever does, and longest until there were a few heartbeats.
/// - A controller that has just become active has heard of nobody. A broker on a slow link has to
///   learn of it, to connect and to be greeted first. So each broker gets the longest session once,
///   unless this node has talked to it as a controller, and its link is quick.
/// - The only broker has the longest session where it lives in the controller's process. No other
///   broker could take its partitions over.
/// - A broker that may run Apache Kafka has the longest session, because its default heartbeat
///   interval is as long as the shortest one. So has one that reports [PlainWrites].
/// - A silent broker has the longest session if a partition would otherwise commit records that one
///   more failure can destroy, or elect a replica outside its ISR. So has one whose partitions have
///   no other replica, and every silent broker while the controller is slow ([QueueDelays]).
///
/// Any thread.
final class BrokerSessionLengths {

  /// Kafka's `broker.session.timeout.ms`.
  private static final long MOST_NANOS = 9_000_000_000L;

  /// A broker that was away for longer has not sent its heartbeats slowly.
  private static final long LONGEST_GAP_NANOS = 4_000_000_000L;

  /// So many tell how regularly a broker's heartbeats come. A process that has just started is
  /// often short of time.
  private static final int KNOWN_GAPS = 4;

  /// Round trips of up to this need no longer session.
  private static final long QUICK_NANOS = 250_000_000L;

  /// From the leader's election to the first heartbeat: learning of it, connecting and the greeting
  /// take a round trip each, on two connections.
  private static final int FIRST_ROUND_TRIPS = 8;

  /// Makes the controller take a broker's last heartbeat for one that came so much later.
  interface Extension {
    void extend(int brokerId, long brokerEpoch, long nanos);
  }

  private static final class Gaps {
    private int count;
    private long lastNanos;
    private long smoothedNanos = -1;
    private long variationNanos;

    private Gaps(long nowNanos) {
      lastNanos = nowNanos;
    }

    /// @return what the time to the next heartbeat hardly ever exceeds
    private synchronized long heard(long nowNanos) {
      long gap = Math.clamp(nowNanos - lastNanos, 0, LONGEST_GAP_NANOS);
      lastNanos = nowNanos;
      if (smoothedNanos < 0) {
        smoothedNanos = gap;
        variationNanos = gap / 2;
      } else {
        variationNanos += (Math.abs(smoothedNanos - gap) - variationNanos) / 4;
        smoothedNanos += (gap - smoothedNanos) / 8;
      }
      return ++count < KNOWN_GAPS ? MOST_NANOS : smoothedNanos + 4 * variationNanos;
    }
  }

  private final int nodeId;
  private final Clock clock;
  private final long sessionNanos;
  private final boolean isFixed;
  private final IntPredicate mayRunKafka;
  private final Extension extension;

  /// By broker id, since this controller became active.
  private final Map<Integer, Gaps> heard = new ConcurrentHashMap<>();

  /// By broker id, the start of its current session.
  private final Map<Integer, Long> contacts = new ConcurrentHashMap<>();

  /// @param nodeId of this controller
  /// @param isFixed whether the configuration sets the session
  BrokerSessionLengths(
      int nodeId,
      Clock clock,
      long sessionNanos,
      boolean isFixed,
      IntPredicate mayRunKafka,
      Extension extension) {
    this.nodeId = nodeId;
    this.clock = clock;
    this.sessionNanos = sessionNanos;
    this.isFixed = isFixed;
    this.mayRunKafka = mayRunKafka;
    this.extension = extension;
  }

  /// The active controller has a heartbeat.
  void onHeartbeat(BrokerHeartbeatRequestData request) {
    if (isFixed) {
      return;
    }
    int brokerId = request.brokerId();
    long now = clock.nanos();
    contacts.put(brokerId, now);
    Gaps known = heard.putIfAbsent(brokerId, new Gaps(now));
    long longest = known == null ? MOST_NANOS : known.heard(now);
    if (isAlone() || mayRunKafka.test(brokerId) || PlainWrites.areReported(request)) {
      longest = MOST_NANOS;
    }
    if (longest > sessionNanos) {
      extension.extend(
          brokerId, request.brokerEpoch(), Math.min(longest, MOST_NANOS) - sessionNanos);
    }
  }

  /// The brokers whose shortest session is about to end or has ended, and whose longest has not.
  Set<Integer> silent() {
    Set<Integer> silent = new TreeSet<>();
    long now = clock.nanos();
    contacts.forEach((broker, nanos) -> {
      if (now - nanos >= sessionNanos * 3 / 5 && now - nanos < MOST_NANOS) {
        silent.add(broker);
      }
    });
    return silent;
  }

  /// Gives a silent broker the longest session.
  void extendToLongest(BrokerRegistration broker) {
    long now = clock.nanos();
    long silentNanos = now - contacts.getOrDefault(broker.id(), now);
    extension.extend(broker.id(), broker.epoch(), MOST_NANOS - sessionNanos - silentNanos);
  }

  /// Continues a session that began at the former controller.
  void inherit(BrokerRegistration broker, long silentNanos) {
    contacts.computeIfPresent(broker.id(), (_, _) -> clock.nanos() - silentNanos);
    extension.extend(broker.id(), broker.epoch(), -silentNanos);
  }

  /// Whether this controller has heard of no broker but that of its own process.
  boolean isAlone() {
    return heard.size() == 1 && heard.containsKey(nodeId);
  }

  /// This controller is about to become active.
  void onElected() {
    heard.clear();
    contacts.clear();
  }

  /// This controller has become active.
  ///
  /// @param image the latest before it
  void begin(ControllerLinks links, MetadataImage image) {
    for (BrokerRegistration broker : image.cluster().brokers().values()) {
      if (!isFixed && !broker.fenced()) {
        contacts.putIfAbsent(broker.id(), clock.nanos());
      }
      long longer = first(mayRunKafka.test(broker.id()) ? -1 : links.usualNanos(broker.id()));
      if (longer > 0 && !broker.fenced() && !heard.containsKey(broker.id())) {
        extension.extend(broker.id(), broker.epoch(), longer);
      }
    }
  }

  /// How much longer than configured a broker's first session is.
  ///
  /// @param linkNanos how long its answers usually take; negative where nobody knows
  long first(long linkNanos) {
    if (isFixed || (linkNanos >= 0 && linkNanos <= QUICK_NANOS)) {
      return 0;
    }
    long most = Math.max(0, MOST_NANOS - sessionNanos);
    return linkNanos < 0 ? most : Math.min(most, FIRST_ROUND_TRIPS * linkNanos);
  }
}

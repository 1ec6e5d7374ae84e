package io.millrace.metadata.raft;

import io.millrace.runtime.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// By how much Raft's timers run longer than configured, since the links to other controllers are
/// slow. The configured values suit round trips of up to [#UNNOTICED_NANOS]. Where an answer takes
/// four times as long, an election gets four times its time-out, and a leader may be silent for
/// four times the fetch timeout. So a slow link costs time, and no leader its office.
///
/// Belongs to the loop `raft`.
final class Pace implements ControllerLinks {

  private static final Logger LOG = LoggerFactory.getLogger(Pace.class);

  private static final long UNNOTICED_NANOS = 250_000_000L;

  private static final double MOST = 8;

  /// Who has not answered for so long tells nothing of the links any more.
  private static final long FORGOTTEN_NANOS = 30_000_000_000L;

  /// Between two lines about the same link.
  private static final long LINE_NANOS = 30_000_000_000L;

  private static final class Link {
    private long heardNanos;
    private long usualNanos;
    private long toldNanos;
    private boolean slow;
  }

  private final Clock clock;
  private final Map<Integer, Link> links = new LinkedHashMap<>();

  private boolean anyNoticed;

  Pace(Clock clock) {
    this.clock = clock;
  }

  /// A node has answered.
  ///
  /// @param usualNanos how long its answers usually take: single late ones, as on a busy machine,
  ///   must not put off an election
  void onHeard(int nodeId, long usualNanos) {
    Link link = links.computeIfAbsent(nodeId, _ -> new Link());
    link.heardNanos = clock.nanos();
    link.usualNanos = usualNanos;
    anyNoticed = false;
    for (Link each : links.values()) {
      anyNoticed |= each.usualNanos > UNNOTICED_NANOS;
    }
    boolean slow = usualNanos > (link.slow ? UNNOTICED_NANOS / 2 : UNNOTICED_NANOS);
    if (nodeId >= 0 && slow != link.slow && mayTell(link)) {
      link.slow = slow;
      link.toldNanos = link.heardNanos;
      if (slow) {
        LOG.warn(
            "Controller {} takes {} ms to respond: metadata changes are delayed, and quorum"
                + " timeouts are extended",
            nodeId,
            usualNanos / 1_000_000);
      } else {
        LOG.info(
            "Controller {} responds within {} ms again: quorum timeouts are as configured",
            nodeId,
            Math.max(1, usualNanos / 1_000_000));
      }
    }
  }

  private static boolean mayTell(Link link) {
    return link.toldNanos == 0 || link.heardNanos - link.toldNanos >= LINE_NANOS;
  }

  /// Whether every factor is 1.
  boolean isNormal() {
    return !anyNoticed;
  }

  /// Of what hangs on one node: the leader that is followed.
  double of(int nodeId) {
    Link link = links.get(nodeId);
    return link == null ? ofAll() : factor(link.usualNanos);
  }

  /// Of what hangs on all: elections, and a leader's followers.
  double ofAll() {
    long now = clock.nanos();
    long longest = 0;
    for (Link link : links.values()) {
      if (now - link.heardNanos < FORGOTTEN_NANOS) {
        longest = Math.max(longest, link.usualNanos);
      }
    }
    return factor(longest);
  }

  private static double factor(long usualNanos) {
    return Math.clamp((double) usualNanos / UNNOTICED_NANOS, 1, MOST);
  }

  @Override
  public long silentNanos(int nodeId) {
    Link link = links.get(nodeId);
    return link == null ? 0 : clock.nanos() - link.heardNanos;
  }

  @Override
  public long usualNanos(int nodeId) {
    Link link = links.get(nodeId);
    return link == null ? -1 : link.usualNanos;
  }
}

package io.millrace.virtual;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// The cable from one machine to another, one direction. Carries for all their connections.
public final class Link {

  private static final long RETRANSMIT_NANOS = 200_000_000;
  private static final int MOST_LOSSES_IN_A_ROW = 5;

  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final List<Load> held = new ArrayList<>();

  /// What a link with little bandwidth has yet to send, the first of it under way.
  private final ArrayDeque<Load> queue = new ArrayDeque<>();

  private long minNanos;
  private long maxNanos;
  private long distanceNanos;
  private double lossRate;
  private long bytesPerSecond = Long.MAX_VALUE;
  private int minWindowBytes;
  private int maxPacketBytes = Integer.MAX_VALUE;
  private boolean cut;
  private boolean dropsConnects;
  private boolean rejectsConnects;
  private long lateUntilNanos;

  private record Load(int bytes, Runnable arrival) {}

  Link(Scheduler scheduler, RandomGenerator random, long minNanos, long maxNanos) {
    this.scheduler = scheduler;
    this.random = random;
    this.minNanos = minNanos;
    this.maxNanos = maxNanos;
  }

  /// How long a packet is on its way, drawn evenly from the range.
  public Link latency(long fromNanos, long toNanos) {
    minNanos = fromNanos;
    maxNanos = toNanos;
    return this;
  }

  /// A fixed delay that is added to the latency, and stays when faults end.
  public Link distance(long nanos) {
    distanceNanos = nanos;
    return this;
  }

  /// The smallest TCP window of connections opened from now on. By default it is random and small.
  public Link minWindow(int bytes) {
    minWindowBytes = bytes;
    return this;
  }

  int minWindowBytes() {
    return minWindowBytes;
  }

  /// The share of packets that is lost; each comes some 200 ms later, or twice that, and so on.
  public Link loss(double rate) {
    lossRate = rate;
    return this;
  }

  /// By when everything that was lost so far, or held by a cut, has arrived, in virtual time. Until
  /// then, what is sent on the same connections waits for it.
  public long lateUntilNanos() {
    return lateUntilNanos;
  }

  /// How much it carries for all connections together. What is more waits for its turn; when the
  /// bandwidth is [Long#MAX_VALUE] again, nothing waits.
  public Link bandwidth(long bytesASecond) {
    bytesPerSecond = bytesASecond;
    while (bytesASecond == Long.MAX_VALUE && !queue.isEmpty()) {
      depart(queue.remove());
    }
    return this;
  }

  /// Nothing arrives any more. What is sent meanwhile arrives after [#heal], as TCP sends it again.
  public Link cut() {
    cut = true;
    return this;
  }

  /// Like [#cut], but only for larger packets, as on a path with a wrong MTU.
  public Link dropPacketsAbove(int bytes) {
    maxPacketBytes = bytes;
    return this;
  }

  /// Like [#cut], and attempts to connect are refused, as by a firewall's reject rule.
  public Link reject() {
    return rejectConnects().cut();
  }

  /// Attempts to connect are refused, and established connections continue.
  public Link rejectConnects() {
    rejectsConnects = true;
    return this;
  }

  boolean rejectsConnects() {
    return rejectsConnects;
  }

  /// Makes a cut link whole.
  public Link heal() {
    rejectsConnects = false;
    cut = false;
    maxPacketBytes = Integer.MAX_VALUE;
    List<Load> loads = List.copyOf(held);
    held.clear();
    for (Load load : loads) {
      long wait = random.nextLong(2 * RETRANSMIT_NANOS);
      lateUntilNanos = Math.max(lateUntilNanos, scheduler.now() + wait + maxNanos + distanceNanos);
      scheduler.at(scheduler.now() + wait, null, "again", () -> carry(load.bytes, load.arrival));
    }
    return this;
  }

  /// Whether attempts to connect over this link are ignored, as a packet filter does.
  public Link dropConnects(boolean dropped) {
    dropsConnects = dropped;
    return this;
  }

  boolean dropsConnects() {
    return dropsConnects;
  }

  void carry(int bytes, Runnable arrival) {
    Load load = new Load(bytes, arrival);
    if (cut || bytesPerSecond == Long.MAX_VALUE) {
      depart(load);
      return;
    }
    queue.add(load);
    if (queue.size() == 1) {
      transmit(load);
    }
  }

  private void transmit(Load load) {
    long nanos = load.bytes * 1_000_000_000L / bytesPerSecond;
    scheduler.at(scheduler.now() + nanos, null, "transmit", () -> transmitted(load));
  }

  private void transmitted(Load load) {
    if (!load.equals(queue.peek())) {
      return; // It has not waited for its turn.
    }
    depart(queue.remove());
    Load next = queue.peek();
    if (next != null) {
      transmit(next);
    }
  }

  private void depart(Load load) {
    if (cut || load.bytes > maxPacketBytes) {
      held.add(load);
      return;
    }
    long delay = distanceNanos + random.nextLong(minNanos, maxNanos + 1);
    long again = RETRANSMIT_NANOS;
    for (int i = 0; i < MOST_LOSSES_IN_A_ROW && lost(); i++) {
      delay += again;
      again *= 2;
      lateUntilNanos = Math.max(lateUntilNanos, scheduler.now() + delay);
    }
    scheduler.at(scheduler.now() + delay, null, "carry", load.arrival);
  }

  private boolean lost() {
    return lossRate > 0 && random.nextDouble() < lossRate;
  }
}

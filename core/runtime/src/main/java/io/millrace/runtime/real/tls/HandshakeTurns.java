package io.millrace.runtime.real.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import java.util.LinkedHashSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Lets clients on with their TLS handshakes one after the other, a step each time that the loop
/// has looked at its other connections. A step may take a millisecond and more, since the node
/// signs it, and strangers can ask for any number. So all steps together may take [#BURST_NANOS] at
/// once, as when clients come back after a failover, and one part in [#SHARE] of the loop's time
/// from then on. Belongs to one loop.
///
/// Handshakes under way have a line of their own, which gets every other turn. In one line, a crowd
/// of clients would all wait twice, run out of time, and begin again.
public final class HandshakeTurns {

  static final long BURST_NANOS = 50_000_000L;
  static final int SHARE = 2;

  private final EventLoop loop;
  private final LongSupplier nanos;
  private final LinkedHashSet<HandshakeBytes> newcomers = new LinkedHashSet<>();
  private final LinkedHashSet<HandshakeBytes> underWay = new LinkedHashSet<>();
  private LinkedHashSet<HandshakeBytes> servedLast = underWay;
  private boolean taken;

  /// What steps have taken and time has not made good yet, as of [#countedNanos].
  private long spentNanos;

  private long countedNanos;

  /// @param nanos a clock that only goes forward
  public HandshakeTurns(EventLoop loop, LongSupplier nanos) {
    this.loop = loop;
    this.nanos = nanos;
    this.countedNanos = nanos.getAsLong();
  }

  /// Whether this client's next step may be taken now, by [#step]. If not,
  /// [HandshakeBytes#takeTurn] comes.
  boolean mayStep(HandshakeBytes client) {
    if (taken) {
      (client.hasBegun() ? underWay : newcomers).add(client);
    }
    return !taken;
  }

  /// Hands on what a client has sent.
  void step(ChannelHandlerContext to, Object message) {
    taken = true;
    long begun = nanos.getAsLong();
    try {
      to.fireChannelRead(message);
    } finally {
      // A timer, and no task: those made while the loop runs its tasks are run at once.
      loop.schedule(this::proceed, pauseAfter(begun), TimeUnit.NANOSECONDS);
    }
  }

  private long pauseAfter(long begun) {
    long madeGood = (begun - countedNanos) / SHARE;
    countedNanos = nanos.getAsLong();
    spentNanos = Math.max(0, spentNanos - madeGood) + countedNanos - begun;
    return Math.max(1, (spentNanos - BURST_NANOS) * SHARE);
  }

  void leave(HandshakeBytes client) {
    newcomers.remove(client);
    underWay.remove(client);
  }

  private void proceed() {
    taken = false;
    LinkedHashSet<HandshakeBytes> other = servedLast == newcomers ? underWay : newcomers;
    if (!other.isEmpty()) {
      servedLast = other;
    }
    if (!servedLast.isEmpty()) {
      servedLast.removeFirst().takeTurn();
    }
  }
}

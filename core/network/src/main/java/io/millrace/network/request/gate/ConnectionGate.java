package io.millrace.network.request.gate;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Network;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.network.ListenerName;
import org.jspecify.annotations.Nullable;

/// Lets the connections of a node's listeners in, within [ConnectionLimits].
///
/// ```
///  arrives → admitted                       within all limits
///          → waiting → admitted             more than a listener or the node takes, or too many a second
///          → turned away                    more than its address may have, or too many of it a second
/// ```
///
/// Connections wait in one queue per listener. At `max.connections` the listener keeps accepting
/// while file descriptors allow, so that nodes and operators reach [#tryReserve]. Otherwise the
/// rest stays in the kernel's backlog, as with Kafka. [#left] releases a connection's place.
///
/// A monitor; shared by all loops. No connection is called under its guard: what they are to hear
/// is posted to them.
public final class ConnectionGate {

  /// What becomes of a connection.
  public sealed interface Verdict {
    /// It is served from now on.
    record Admitted() implements Verdict {}

    /// It hears of its admission later.
    record Waiting() implements Verdict {}

    /// It is closed.
    ///
    /// @param afterMs milliseconds until then, which slows down a client that connects too often
    record Refused(String reason, long afterMs) implements Verdict {}
  }

  /// A connection that has come, as the gate sees it.
  public interface Arrival {
    ListenerName listener();

    InetAddress peer();

    EventLoop loop();

    /// Tells what becomes of it after it had to wait. Any thread.
    void hear(Verdict verdict);
  }

  private static final Verdict ADMITTED = new Verdict.Admitted();
  private static final Verdict WAITING = new Verdict.Waiting();

  private static final Verdict DISPLACED = new Verdict.Refused("max.connections", 0);
  private static final int MAX_WAITING = 1_024;
  private static final int MAX_RESERVED = 128;

  /// So that one busy command leaves places for the others.
  private static final int MAX_RESERVED_PER_OWNER = 32;

  /// The owners of the connections that are admitted beyond the limits.
  private final Map<Arrival, Object> reserved = new LinkedHashMap<>();

  private int capacity;
  private final Clock clock;
  private final int windowCount;
  private final int windowSeconds;
  private final Object guard = new Object();
  private final Map<ListenerName, Line> lines = new LinkedHashMap<>();
  private final Map<InetAddress, Integer> openByAddress = new LinkedHashMap<>();

  /// Least recently used first.
  private final LinkedHashMap<InetAddress, CreationRate> rateByAddress =
      new LinkedHashMap<>(16, 0.75f, true);

  private final CreationRate rate;
  private ConnectionLimits limits = ConnectionLimits.UNLIMITED;
  private int open;

  /// @param windowCount `quota.window.num`
  /// @param windowSeconds `quota.window.size.seconds`
  public ConnectionGate(Clock clock, int windowCount, int windowSeconds) {
    this.clock = clock;
    this.windowCount = windowCount;
    this.windowSeconds = windowSeconds;
    this.rate = newRate();
  }

  private CreationRate newRate() {
    return new CreationRate(windowCount, windowSeconds);
  }

  /// One listener: who is in, and who waits.
  private final class Line {
    final ListenerName listener;
    final CreationRate rate = newRate();
    final ArrayDeque<Arrival> waiting = new ArrayDeque<>();
    Network.@Nullable Acceptor acceptor;
    int open;

    /// When the first in line may come in, as far as the rates go; -1 where it was not counted yet.
    long readyMs = -1;

    boolean timed;

    Line(ListenerName listener) {
      this.listener = listener;
    }

    void hold(boolean held) {
      if (acceptor != null) {
        acceptor.setAccepting(!held || (!hasPlace(this) && maxWaiting() > 0));
      }
    }
  }

  private int maxWaiting() {
    return Math.min(MAX_WAITING, (capacity - open - MAX_RESERVED) / lines.size());
  }

  /// Sets the number of sockets that the node can hold, including waiting ones.
  public void setCapacity(int sockets) {
    synchronized (guard) {
      capacity = sockets;
    }
  }

  /// Admits a waiting connection beyond `max.connections`. The limit of its address still applies.
  public boolean tryReserve(Arrival connection, Object owner) {
    synchronized (guard) {
      Line line = line(connection.listener());
      InetAddress peer = connection.peer();
      if (hasPlace(line)
          || reserved.size() >= MAX_RESERVED
          || Collections.frequency(reserved.values(), owner) >= MAX_RESERVED_PER_OWNER
          || openByAddress.getOrDefault(peer, 0) >= limits.maxOf(peer)
          || !line.waiting.remove(connection)) {
        return false;
      }
      reserved.put(connection, owner);
      openByAddress.merge(peer, 1, Integer::sum);
      line.hold(!line.waiting.isEmpty());
      return true;
    }
  }

  private Line line(ListenerName listener) {
    return lines.computeIfAbsent(listener, Line::new);
  }

  /// The socket that a listener's connections come from.
  public void attach(ListenerName listener, Network.Acceptor acceptor) {
    synchronized (guard) {
      Line line = line(listener);
      line.acceptor = acceptor;
      line.hold(!line.waiting.isEmpty());
    }
  }

  /// The limits may change at any time. Lowered ones let those in line wait on; of what is open
  /// more than allowed, the connections that were idle longest are to be closed ([#isOverfull]).
  public void update(ConnectionLimits newLimits) {
    List<Runnable> effects = new ArrayList<>();
    synchronized (guard) {
      limits = newLimits;
      rateByAddress
          .keySet()
          .removeIf(address -> newLimits.rateOf(address) == ConnectionLimits.NONE);
      advanceAll(effects);
    }
    effects.forEach(Runnable::run);
  }

  /// A connection has come. On its loop.
  public Verdict arrive(Arrival connection) {
    Verdict verdict;
    List<Runnable> effects = new ArrayList<>();
    synchronized (guard) {
      Line line = line(connection.listener());
      verdict = line.waiting.isEmpty() ? decide(line, connection.peer()) : WAITING;
      if (verdict instanceof Verdict.Waiting) {
        line.waiting.add(connection);
        if (maxWaiting() > 0 && line.waiting.size() > maxWaiting()) {
          Arrival oldest = line.waiting.remove();
          effects.add(() -> oldest.hear(DISPLACED));
        }
        line.hold(true);
        watch(line, effects);
      }
    }
    effects.forEach(Runnable::run);
    return verdict;
  }

  /// A connection has gone, admitted or not.
  public void left(Arrival connection, boolean admitted) {
    List<Runnable> effects = new ArrayList<>();
    synchronized (guard) {
      Line line = line(connection.listener());
      if (admitted) {
        if (reserved.remove(connection) == null) {
          open--;
          line.open--;
        }
        openByAddress.computeIfPresent(connection.peer(), (_, n) -> n == 1 ? null : n - 1);
      } else if (line.waiting.peek() == connection) {
        line.waiting.remove();
        line.readyMs = -1;
      } else {
        line.waiting.remove(connection);
      }
      advanceAll(effects);
    }
    effects.forEach(Runnable::run);
  }

  /// Connections that have been let in and are there.
  public int open() {
    synchronized (guard) {
      return open;
    }
  }

  /// Connections that wait to be let in, by listener.
  public Map<ListenerName, Integer> lines() {
    synchronized (guard) {
      Map<ListenerName, Integer> waiting = new LinkedHashMap<>();
      lines.forEach((listener, line) -> waiting.put(listener, line.waiting.size()));
      return waiting;
    }
  }

  /// Connections that wait to be let in.
  public int waiting() {
    synchronized (guard) {
      return lines.values().stream().mapToInt(line -> line.waiting.size()).sum();
    }
  }

  /// Whether there are more than `max.connections`, because the limit was lowered or brokers came
  /// over it.
  public boolean isOverfull() {
    synchronized (guard) {
      return open > limits.maxConnections();
    }
  }

  /// Whether somebody who waits would be let in if a connection of this listener left.
  public boolean isPlaceWanted(ListenerName listener) {
    synchronized (guard) {
      long nowMs = nowMs();
      for (Line line : lines.values()) {
        boolean full = line.open >= limits.of(line.listener).maxConnections();
        boolean helps = full ? line.listener.equals(listener) : !limits.protects(listener);
        if (!line.waiting.isEmpty() && line.readyMs <= nowMs && helps && !hasPlace(line)) {
          return true;
        }
      }
      return false;
    }
  }

  /// Whether a listener's connections may be closed for the sake of others.
  public boolean isExpendable(ListenerName listener) {
    synchronized (guard) {
      return !limits.protects(listener);
    }
  }

  /// What becomes of the first in line, or of who comes while there is no line.
  private Verdict decide(Line line, InetAddress peer) {
    long nowMs = nowMs();
    if (line.readyMs < 0) {
      line.readyMs = nowMs + countRates(line, nowMs);
    }
    if (nowMs < line.readyMs || !hasPlace(line)) {
      return WAITING;
    }
    line.readyMs = -1;
    long waitMs = countAddress(line, peer, nowMs);
    if (waitMs > 0) {
      return new Verdict.Refused("the connection rate quota of its address", waitMs);
    }
    if (openByAddress.getOrDefault(peer, 0) >= limits.maxOf(peer)) {
      return new Verdict.Refused("max.connections.per.ip", 0);
    }
    open++;
    line.open++;
    openByAddress.merge(peer, 1, Integer::sum);
    return ADMITTED;
  }

  private boolean hasPlace(Line line) {
    return line.open < limits.of(line.listener).maxConnections()
        && (limits.protects(line.listener) || open < limits.maxConnections());
  }

  private long countRates(Line line, long nowMs) {
    long forListener = line.rate.record(nowMs, limits.of(line.listener).creationRate());
    return limits.protects(line.listener)
        ? forListener
        : Math.max(forListener, rate.record(nowMs, limits.creationRate()));
  }

  private long countAddress(Line line, InetAddress peer, long nowMs) {
    int limit = limits.rateOf(peer);
    if (limit == ConnectionLimits.NONE) {
      return 0;
    }
    while (!rateByAddress.isEmpty() && rateByAddress.firstEntry().getValue().isExpired(nowMs)) {
      rateByAddress.pollFirstEntry();
    }
    CreationRate ofAddress = rateByAddress.computeIfAbsent(peer, _ -> newRate());
    long waitMs = ofAddress.record(nowMs, limit);
    if (waitMs > 0) {
      // It will not come in, so it counts nowhere.
      ofAddress.undo(nowMs);
      line.rate.undo(nowMs);
      if (!limits.protects(line.listener)) {
        rate.undo(nowMs);
      }
    }
    return waitMs;
  }

  private void advanceAll(List<Runnable> effects) {
    for (Line line : lines.values()) {
      advance(line, effects);
    }
  }

  private void advance(Line line, List<Runnable> effects) {
    Arrival first;
    while ((first = line.waiting.peek()) != null) {
      Verdict verdict = decide(line, first.peer());
      if (verdict instanceof Verdict.Waiting) {
        line.hold(true);
        watch(line, effects);
        return;
      }
      line.waiting.remove();
      Arrival settled = first;
      effects.add(() -> settled.hear(verdict));
    }
    line.hold(false);
  }

  /// Looks again when the rates allow the first in line. A place that becomes free is seen anyway.
  private void watch(Line line, List<Runnable> effects) {
    Arrival first = line.waiting.peek();
    if (first == null || line.timed || line.readyMs < 0) {
      return;
    }
    long delayMs = line.readyMs - nowMs();
    if (delayMs > 0) {
      line.timed = true;
      EventLoop loop = first.loop();
      effects.add(() -> loop.schedule(delayMs * 1_000_000L, () -> onTime(line)));
    }
  }

  private void onTime(Line line) {
    List<Runnable> effects = new ArrayList<>();
    synchronized (guard) {
      line.timed = false;
      advance(line, effects);
    }
    effects.forEach(Runnable::run);
  }

  private long nowMs() {
    return clock.nanos() / 1_000_000;
  }
}

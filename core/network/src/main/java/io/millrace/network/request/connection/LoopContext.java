package io.millrace.network.request.connection;

import io.millrace.network.limits.HeapShares;
import io.millrace.network.limits.RequestMeter;
import io.millrace.network.request.Request;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.network.request.traffic.ClientWarnings;
import io.millrace.network.request.traffic.ConnectionCounts;
import io.millrace.network.request.traffic.LoopTraffic;
import io.millrace.network.request.traffic.RequestCounters;
import io.millrace.network.request.wire.WireReader;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Mailbox;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/// What the request path keeps for each event loop: the mailbox through which other loops reach its
/// connections, and the connections that have answers to flush at the end of the current step.
public final class LoopContext {

  private final EventLoop loop;
  private final Clock clock;
  private final LoopTraffic traffic = new LoopTraffic();
  private final ClientWarnings warnings = new ClientWarnings();
  private final Mailbox mailbox;
  private final ArrayList<WireConnection> unflushed = new ArrayList<>();
  private final LinkedHashSet<WireConnection> connections = new LinkedHashSet<>();
  private final MemoryWatch memory;
  private final RequestCounters counters;
  private final WireReader reader = new WireReader();
  private final RequestMeter meter = new RequestMeter(HeapShares.requestBytes());
  private final ConnectionCounts counts = new ConnectionCounts();
  private final Strangers strangers;
  private boolean sweeping;
  private boolean inStep;
  private boolean flushPosted;
  private final Runnable onFlushPosted = () -> flushPosted = false;

  LoopContext(EventLoop loop, Clock clock, RequestPath path) {
    this.loop = loop;
    this.clock = clock;
    this.counters = path.counters();
    this.memory = new MemoryWatch(loop, clock, connections, path);
    this.strangers = new Strangers(loop, clock, connections);
    this.mailbox = new Mailbox(loop, this::flushAll);
  }

  public EventLoop loop() {
    return loop;
  }

  /// [Clock#nanos].
  public long nanos() {
    return clock.nanos();
  }

  /// Where other loops leave what concerns this one.
  public Mailbox mailbox() {
    return mailbox;
  }

  /// Warns of a client, unless there were many such lines within this second. On the loop.
  void warn(Logger log, String format, @Nullable Object... arguments) {
    warnings.warn(log, clock.nanos(), format, arguments);
  }

  /// On the loop only.
  public LoopTraffic traffic() {
    return traffic;
  }

  RequestCounters counters() {
    return counters;
  }

  /// Adds up the connections of this loop that are not read, by reason. On the loop.
  ///
  /// @param counts by [Pause#ordinal]; a connection counts under each of its reasons
  public void countPauses(int[] counts) {
    for (WireConnection connection : connections) {
      for (Pause reason : connection.pauses().reasons()) {
        counts[reason.ordinal()]++;
      }
    }
  }

  /// The connections of this loop, as they are now. On the loop.
  public ConnectionCounts connections() {
    ConnectionCounts copy = new ConnectionCounts();
    copy.add(counts);
    for (WireConnection connection : connections) {
      copy.addOpen(connection.software());
    }
    return copy;
  }

  Strangers strangers() {
    return strangers;
  }

  MemoryWatch memory() {
    return memory;
  }

  /// Direct memory that connections hold for small unfinished requests and unread answers. On the
  /// loop.
  public long heldBytes() {
    return memory.held();
  }

  WireReader reader() {
    return reader;
  }

  RequestMeter meter() {
    return meter;
  }

  void opened(WireConnection connection, long sweepNanos) {
    connections.add(connection);
    counts.onOpened(connection.listener().name().value());
    if (!sweeping && sweepNanos > 0) {
      sweeping = true;
      loop.schedule(sweepNanos, () -> sweep(sweepNanos));
    }
  }

  void closed(WireConnection connection) {
    if (connections.remove(connection)) {
      counts.onClosed(connection.listener().name().value());
    }
  }

  void onFailedAuthentication(WireConnection connection) {
    counts.onFailedAuthentication(connection.listener().name().value());
  }

  /// Counts the requests of an API whose response is not ready. On the loop.
  public int waitingRequests(ApiKeys api) {
    int waiting = 0;
    for (WireConnection connection : connections) {
      waiting += connection.responses().waiting(api.id);
    }
    return waiting;
  }

  void resumeAll() {
    for (WireConnection connection : connections.toArray(WireConnection[]::new)) {
      connection.pauses().review();
    }
  }

  void disconnectClients(BooleanSupplier stillNeeded) {
    for (WireConnection connection : connections.toArray(WireConnection[]::new)) {
      connection.disconnectClient(stillNeeded);
    }
  }

  /// Closes every connection of this loop that came in by a listener of `role`.
  void closeAll(Request.ListenerRole role) {
    for (WireConnection connection : connections.toArray(WireConnection[]::new)) {
      if (connection.listener().role() == role) {
        connection.close();
      }
    }
  }

  /// Closes connections of this loop while there are too many: those that nobody has signed in on,
  /// then the one that was idle longest, and so on.
  void shed(Request.ListenerRole role, ConnectionGate gate) {
    while (gate.isOverfull()) {
      WireConnection idlest = null;
      for (WireConnection connection : connections) {
        if (connection.admission().isAdmitted()
            && connection.listener().role() == role
            && gate.isExpendable(connection.listener().name())
            && (idlest == null || isLessWorth(connection, idlest))) {
          idlest = connection;
        }
      }
      if (idlest == null) {
        return;
      }
      idlest.close();
    }
  }

  private static boolean isLessWorth(WireConnection one, WireConnection other) {
    return one.isOfStranger() == other.isOfStranger()
        ? one.activity().lastNanos() < other.activity().lastNanos()
        : one.isOfStranger();
  }

  /// Closes connections that have been idle too long; goes on while there are any.
  private void sweep(long sweepNanos) {
    for (WireConnection connection : connections.toArray(WireConnection[]::new)) {
      connection.activity().closeIfIdle();
    }
    if (connections.isEmpty()) {
      sweeping = false;
    } else {
      loop.schedule(sweepNanos, () -> sweep(sweepNanos));
    }
  }

  /// Runs a step of this loop that may answer requests (a timer), then flushes what it answered.
  public void step(Runnable work) {
    enter();
    try {
      work.run();
    } finally {
      leave();
    }
  }

  /// Answers that become ready from now on are flushed by [#leave].
  void enter() {
    inStep = true;
  }

  void leave() {
    inStep = false;
    flushAll();
  }

  void flushLater(WireConnection connection) {
    unflushed.add(connection);
    if (!inStep && !flushPosted && !mailbox.isDelivering()) {
      // Somebody else's step on this loop answered: the batch of this message flushes.
      flushPosted = true;
      mailbox.post(onFlushPosted);
    }
  }

  private void flushAll() {
    // Flushing may unblock a connection's next requests, whose answers are flushed here too.
    for (int i = 0; i < unflushed.size(); i++) {
      unflushed.get(i).flush();
    }
    unflushed.clear();
    if (traffic.hasAnswers()) {
      traffic.endStep(clock.nanos());
    }
  }
}

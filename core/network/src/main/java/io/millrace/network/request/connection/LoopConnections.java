package io.millrace.network.request.connection;

import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.budget.Budget;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/// The connections of one loop, and the scans over them, which run in slices. Confined to that
/// loop.
public final class LoopConnections {

  private static final int SLICE = 128;

  /// The time to authenticate while other connections wait at a limit.
  private static final long GRACE_NANOS = 1_000_000_000L;

  /// A connection that may be closed for others: unauthenticated ones first, then the longest idle.
  record Candidate(WireConnection connection, boolean authenticated, long activeNanos) {

    static final Comparator<Candidate> ORDER =
        Comparator.comparing(Candidate::authenticated).thenComparingLong(Candidate::activeNanos);

    Candidate(WireConnection connection) {
      this(connection, connection.isAuthenticated(), connection.activity().lastNanos());
    }
  }

  private final LoopContext context;
  private final EventLoop loop;
  private final ConnectionBudget budget;
  private final LinkedHashSet<WireConnection> open = new LinkedHashSet<>();

  /// In the order of admission.
  private final LinkedHashSet<WireConnection> unauthenticated = new LinkedHashSet<>();

  private boolean sweeping;
  private boolean awaitingGrace;

  LoopConnections(LoopContext context, Budget budget) {
    this.context = context;
    this.budget = new ConnectionBudget(budget, context);
    this.loop = context.loop();
  }

  public LoopContext context() {
    return context;
  }

  void add(WireConnection connection) {
    open.add(connection);
    context.counts().onOpened(connection.listener().name().value());
    long maxIdleMs = connection.listener().maxIdleMs();
    if (!sweeping && maxIdleMs > 0) {
      scheduleIdleSweep(Math.max(1, maxIdleMs / 4) * 1_000_000L);
    }
  }

  void remove(WireConnection connection) {
    open.remove(connection);
    budget.release(connection);
    unauthenticated.remove(connection);
    context.counts().onClosed(connection.listener().name().value());
  }

  /// The connection was admitted, or its identity has changed since.
  void onIdentity(WireConnection connection) {
    if (connection.isAuthenticated()) {
      unauthenticated.remove(connection);
    } else {
      unauthenticated.add(connection);
    }
    budget.charge(connection);
  }

  /// Visits the connections that are open now, unless they close first. The loop polls its sockets
  /// between two slices.
  public void scan(Consumer<WireConnection> visitor, Runnable then) {
    scan(open.toArray(WireConnection[]::new), 0, visitor, then);
  }

  private void scan(
      WireConnection[] all, int from, Consumer<WireConnection> visitor, Runnable then) {
    int to = Math.min(all.length, from + SLICE);
    for (int i = from; i < to; i++) {
      if (!all[i].isClosed()) {
        visitor.accept(all[i]);
      }
    }
    if (to == all.length) {
      then.run();
    } else {
      loop.executeAfterPoll(() -> scan(all, to, visitor, then));
    }
  }

  private void scheduleIdleSweep(long intervalNanos) {
    sweeping = !open.isEmpty();
    if (sweeping) {
      loop.schedule(
          intervalNanos,
          () -> scan(WireConnection::closeIfIdle, () -> scheduleIdleSweep(intervalNanos)));
    }
  }

  /// Closes connections while there are more than `max.connections`.
  void shed(ListenerRole role, ConnectionGate gate) {
    if (!gate.isOverfull()) {
      return;
    }
    var candidates = new PriorityQueue<>(Candidate.ORDER);
    scan(
        it -> {
          if (it.admission().isAdmitted()
              && it.listener().role() == role
              && gate.isExpendable(it.listener().name())) {
            candidates.add(new Candidate(it));
          }
        },
        () -> closeWhileOverfull(candidates, gate));
  }

  private void closeWhileOverfull(PriorityQueue<Candidate> candidates, ConnectionGate gate) {
    if (gate.isOverfull() && candidates.poll() instanceof Candidate next) {
      next.connection.close();
      loop.executeAfterPoll(() -> closeWhileOverfull(candidates, gate));
    }
  }

  /// Closes unauthenticated connections, oldest first, while others wait for their place.
  void makeRoom(ConnectionGate gate) {
    while (!awaitingGrace && !unauthenticated.isEmpty()) {
      WireConnection oldest = unauthenticated.getFirst();
      long waitNanos = oldest.admission().sinceNanos() + GRACE_NANOS - context.nanos();
      if (oldest.isAuthenticated()) {
        unauthenticated.remove(oldest);
      } else if (!gate.isPlaceWanted(oldest.listener().name())) {
        return;
      } else if (waitNanos <= 0) {
        context.counters().onRefused();
        oldest.close();
      } else {
        awaitingGrace = true;
        loop.schedule(
            waitNanos,
            () -> {
              awaitingGrace = false;
              makeRoom(gate);
            });
      }
    }
  }
}

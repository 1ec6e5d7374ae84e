package io.millrace.network.request.connection;

import io.millrace.runtime.OpenFileShares;
import io.millrace.runtime.World;
import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.budget.Charge;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Charges one loop's connections to the node's [Budget]. Confined to that loop.
///
/// When the budget refuses a connection, an idle one is closed instead: of the largest application,
/// or else of the same one. Only if none is idle is the new one closed. So a leak loses its own
/// connections, even among clients that cannot be told apart.
///
/// A connection's application is known only after authentication and one request. Until then all
/// have one owner, whose oldest connection gives way, so a new client always gets to identify
/// itself.
final class ConnectionBudget {

  private static final Logger LOG = LoggerFactory.getLogger(ConnectionBudget.class);

  private static final String UNIDENTIFIED = "unidentified connections";

  private static final int HEAP_BYTES_PER_CONNECTION = 8 * 1024;

  /// This part of the capacity lies outside of the budget, for the exceptions below.
  private static final int RESERVED_PART = 64;

  private static final int MIN_RESERVED = 64;

  /// One application can take 63/64 of the budget.
  private static final int FREE_MULTIPLE = 63;

  /// Connections of Millrace's commands and console that are accepted even if the budget is full.
  private static final int OPERATOR_CONNECTIONS = 16;

  /// The same for unidentified connections, per loop.
  private static final int UNIDENTIFIED_CONNECTIONS = 2;

  private static final long IDLE_NANOS = 1_000_000_000L;
  private static final long LOG_INTERVAL_NANOS = 60_000_000_000L;
  private static final int SAMPLE_SIZE = 16;

  /// A connection, as far as the budget needs it.
  interface Member {
    ClientAccount account();

    Activity activity();

    InetAddress peer();

    /// Whether no request or response is in progress.
    boolean isIdle();

    void close();
  }

  private final Budget budget;
  private final LoopContext context;
  private final Map<Member, Charge> charges = new HashMap<>();
  private final Map<String, SequencedSet<Member>> byOwner = new HashMap<>();
  private long nextLogNanos;

  /// A charge of the owner that was the largest when it last grew.
  private @Nullable Charge largest;

  ConnectionBudget(Budget budget, LoopContext context) {
    this.context = context;
    this.budget = budget;
    this.nextLogNanos = context.nanos();
  }

  /// The connections for which a node has file descriptors and heap.
  static int capacity(World world) {
    return (int)
        Math.min(
            new OpenFileShares(world.disk().openFileLimit()).connections(),
            world.memory().heapBytes() / HEAP_BYTES_PER_CONNECTION);
  }

  static Budget create(int capacity) {
    long limit =
        capacity - Math.min(capacity / 8, Math.max(capacity / RESERVED_PART, MIN_RESERVED));
    // File descriptors are a hard limit, so small owners reclaim connections instead of exceeding
    // it.
    return new Budget("connections", "connections", FREE_MULTIPLE, () -> limit, () -> 0);
  }

  /// Moves a connection to its present owner. That may close it, or another one of that owner.
  void charge(Member connection) {
    ClientAccount account = connection.account();
    Charge charge =
        account.isIdentified() ? budget.open(account.application()) : budget.open(UNIDENTIFIED);
    if (charges.get(connection) instanceof Charge present
        && present.owner().equals(charge.owner())) {
      charge.close();
      return;
    }
    release(connection);
    boolean admitted =
        charge.admitsNew(1)
            || account.isNode()
            || (charge.ownerAmount() < OPERATOR_CONNECTIONS && account.isOperator());
    charge.add(1);
    charges.put(connection, charge);
    SequencedSet<Member> owned =
        byOwner.computeIfAbsent(charge.owner(), _ -> new LinkedHashSet<>(2));
    owned.add(connection);
    if (largest == null
        || charge.ownerAmount() >= largest.ownerAmount()
        || !byOwner.containsKey(largest.owner())) {
      largest = charge;
    }
    if (admitted || tryReclaim(largest, charge, connection)) {
      return;
    }
    if (account.isIdentified()) {
      close(findIdle(owned, connection) instanceof Member idle ? idle : connection, charge);
    } else if (owned.size() > UNIDENTIFIED_CONNECTIONS) {
      close(owned.getFirst(), charge);
    }
  }

  /// Closes an idle connection of a much larger owner.
  private boolean tryReclaim(Charge from, Charge to, Member added) {
    if (from.ownerAmount() > 2 * to.ownerAmount()
        && byOwner.get(from.owner()) instanceof SequencedSet<Member> owned
        && findIdle(owned, added) instanceof Member idle) {
      close(idle, from);
      return true;
    }
    return false;
  }

  /// The longest idle connection of a rotating sample.
  private static @Nullable Member findIdle(SequencedSet<Member> owned, Member added) {
    Member idlest = null;
    long activeBeforeNanos = added.activity().lastNanos() - IDLE_NANOS;
    for (int left = Math.min(SAMPLE_SIZE, owned.size()); left > 0; left--) {
      Member next = owned.getFirst();
      owned.addLast(next);
      if (next.activity().lastNanos() < activeBeforeNanos
          && next.isIdle()
          && !next.account().isNode()) {
        idlest = next;
        activeBeforeNanos = next.activity().lastNanos();
      }
    }
    return idlest;
  }

  private void close(Member connection, Charge ofOwner) {
    budget.recordRefusal();
    context.counters().onRefused();
    long nowNanos = context.nanos();
    if (nowNanos - nextLogNanos >= 0) {
      nextLogNanos = nowNanos + LOG_INTERVAL_NANOS;
      LOG.warn(
          "Too many connections: closing idle or new ones of {}, which has {} of at most {}, for example from {}."
              + " Fix the client if it leaks them, or raise ulimit -n and the heap",
          ofOwner.owner(),
          ofOwner.ownerAmount(),
          budget.limit(),
          connection.peer().getHostAddress());
    }
    connection.close();
  }

  void release(Member connection) {
    if (charges.remove(connection) instanceof Charge charge) {
      charge.close();
      byOwner.computeIfPresent(
          charge.owner(), (_, owned) -> owned.remove(connection) && owned.isEmpty() ? null : owned);
    }
  }
}

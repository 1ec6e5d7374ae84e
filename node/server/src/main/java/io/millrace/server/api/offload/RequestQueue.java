package io.millrace.server.api.offload;

import io.millrace.runtime.Application;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.scheduling.FairQueue;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Shares the time of a few executors equally between applications. Thread-safe.
///
/// It holds at most one request per open connection, and [#MAX_ABANDONED] of closed ones.
final class RequestQueue {
  /// Kafka's default `queued.max.requests`. Further writes are dropped, as if their connection had
  /// closed before they arrived.
  static final int MAX_ABANDONED = 500;

  private static final long QUANTUM_NANOS = 1_000_000;

  /// Runs one request at a time.
  @FunctionalInterface
  interface Slot {
    /// Runs `work` in a later step, and then `release`.
    void run(Runnable work, Runnable release);
  }

  /// A request's place in the queue.
  static final class Ticket {
    private final Application application;

    /// Null once the request has left the queue.
    private @Nullable Runnable work;

    private Ticket(Application application, Runnable work) {
      this.application = application;
      this.work = work;
    }
  }

  private final Clock clock;
  private final ArrayDeque<Slot> idle;
  private final FairQueue<Application, Ticket> waiting = new FairQueue<>(QUANTUM_NANOS);
  private final Set<Ticket> abandoned = new HashSet<>();

  RequestQueue(Clock clock, List<Slot> slots) {
    this.clock = clock;
    this.idle = new ArrayDeque<>(slots);
  }

  synchronized Ticket add(Application application, Runnable work) {
    var ticket = new Ticket(application, work);
    waiting.add(application, ticket);
    maybeStart();
    return ticket;
  }

  /// The request's connection has closed. Has no effect once the request has started.
  synchronized void abandon(Ticket ticket, boolean isWrite) {
    if (ticket.work == null) {
      return;
    }
    if (isWrite && abandoned.size() < MAX_ABANDONED) {
      abandoned.add(ticket);
    } else {
      waiting.remove(ticket.application, ticket);
      ticket.work = null;
    }
  }

  private void maybeStart() {
    if (!idle.isEmpty() && waiting.poll() instanceof Ticket next) {
      Runnable work = Invariant.present(next.work, "a waiting request");
      next.work = null;
      abandoned.remove(next);
      Slot slot = idle.pop();
      long startNanos = clock.nanos();
      slot.run(work, () -> release(slot, next.application, clock.nanos() - startNanos));
    }
  }

  private synchronized void release(Slot slot, Application application, long nanos) {
    waiting.charge(application, nanos);
    idle.push(slot);
    maybeStart();
  }
}

package io.millrace.server.api.offload;

import io.millrace.runtime.Application;
import io.millrace.runtime.Clock;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;

/// Shares a few executors between applications: the next request is the oldest one of the
/// application that has used the least time. An application that was idle gets no credit for that.
/// Thread-safe.
///
/// It holds at most one request per open connection, and [#MAX_ABANDONED] of closed ones.
final class RequestQueue {
  /// Kafka's default `queued.max.requests`. Further writes are dropped, as if their connection had
  /// closed before they arrived.
  static final int MAX_ABANDONED = 500;

  /// Runs one request at a time.
  @FunctionalInterface
  interface Slot {
    /// Runs `work` in a later step, and then `release`.
    void run(Runnable work, Runnable release);
  }

  /// A request's place in the queue. It does not retain the request.
  static final class Ticket {
    private final Account account;

    private Ticket(Account account) {
      this.account = account;
    }
  }

  private static final class Account {
    final Application application;
    final SequencedMap<Ticket, Runnable> waiting = new LinkedHashMap<>();
    long usedNanos;
    long sequence;
    int running;

    Account(Application application) {
      this.application = application;
    }
  }

  private final Clock clock;
  private final ArrayDeque<Slot> idle;
  private final Map<Application, Account> accounts = new HashMap<>();
  private final Set<Ticket> abandoned = new HashSet<>();

  /// The accounts with waiting requests.
  private final TreeSet<Account> ready =
      new TreeSet<>(
          Comparator.<Account>comparingLong(it -> it.usedNanos)
              .thenComparingLong(it -> it.sequence));

  /// The used time at which a new account starts.
  private long baseNanos;

  private long sequence;

  RequestQueue(Clock clock, List<Slot> slots) {
    this.clock = clock;
    this.idle = new ArrayDeque<>(slots);
  }

  synchronized Ticket add(Application application, Runnable work) {
    Account account = accounts.computeIfAbsent(application, Account::new);
    var ticket = new Ticket(account);
    account.waiting.put(ticket, work);
    if (account.waiting.size() == 1) {
      charge(account, Math.max(0, baseNanos - account.usedNanos));
    }
    maybeStart();
    return ticket;
  }

  /// The request's connection has closed. Has no effect once the request has started.
  synchronized void abandon(Ticket ticket, boolean isWrite) {
    Account account = ticket.account;
    if (!account.waiting.containsKey(ticket)) {
      return;
    }
    if (isWrite && abandoned.size() < MAX_ABANDONED) {
      abandoned.add(ticket);
    } else {
      account.waiting.remove(ticket);
      charge(account, 0);
    }
  }

  private void maybeStart() {
    if (idle.isEmpty() || ready.isEmpty()) {
      return;
    }
    Account account = ready.first();
    Map.Entry<Ticket, Runnable> next = account.waiting.pollFirstEntry();
    abandoned.remove(next.getKey());
    baseNanos = Math.max(baseNanos, account.usedNanos);
    account.running++;
    charge(account, 0);
    Slot slot = idle.pop();
    long startNanos = clock.nanos();
    slot.run(next.getValue(), () -> release(slot, account, clock.nanos() - startNanos));
  }

  private synchronized void release(Slot slot, Account account, long nanos) {
    // Otherwise a stream of new accounts would stay ahead of the existing ones forever.
    baseNanos += nanos / accounts.size();
    account.running--;
    charge(account, nanos);
    idle.push(slot);
    maybeStart();
  }

  /// Also moves the account behind its equals, or removes it if it has no requests.
  private void charge(Account account, long nanos) {
    ready.remove(account);
    account.usedNanos += nanos;
    account.sequence = ++sequence;
    if (!account.waiting.isEmpty()) {
      ready.add(account);
    } else if (account.running == 0) {
      accounts.remove(account.application);
    }
  }
}

package io.millrace.simulation.audit.quota;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// A client is told to wait only where it has a quota, and no longer than what it has used lately
/// takes at the lowest rate that it ever had: a broker may not know the newest. That it is served
/// after that time, [io.millrace.simulation.audit.EveryRequestAnswered] judges.
public final class NobodyStarves {

  /// The window over which nodes measure, with Kafka's defaults, and clocks that drift.
  private static final long WINDOW_NANOS = 12_000_000_000L;

  /// What a broker measures as used before the client has the answer.
  private static final long SLACK_MS = 1_000;

  private static final long NANOS_PER_MS = 1_000_000L;

  private final LongSupplier nanos;
  private final Map<String, Account> accounts = new TreeMap<>();

  /// One client, on all of its connections.
  private static final class Account {
    final ArrayDeque<long[]> uses = new ArrayDeque<>();
    long lately;
    long lowestRate;
  }

  private long waits;
  private long lastWaitEndNanos;

  /// @param nanos the world's virtual time
  public NobodyStarves(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// Somebody asks for a quota, in bytes a second.
  public void asked(String client, long rate) {
    Account account = accounts.computeIfAbsent(client, _ -> new Account());
    account.lowestRate = account.lowestRate == 0 ? rate : Math.min(account.lowestRate, rate);
  }

  /// The client has sent or received so much.
  public void used(String client, long bytes) {
    Account account = accounts.get(client);
    if (account != null) {
      long now = nanos.getAsLong();
      account.uses.add(new long[] {now, bytes});
      account.lately += bytes;
      while (account.uses.element()[0] < now - WINDOW_NANOS) {
        account.lately -= account.uses.remove()[1];
      }
    }
  }

  /// A broker says for how long the client is to send nothing.
  public void told(String client, int throttleMs) {
    waits++;
    lastWaitEndNanos = Math.max(lastWaitEndNanos, after(throttleMs));
    Account account = accounts.get(client);
    long allowedMs =
        account == null || account.lowestRate == 0
            ? 0
            : account.lately * 1_000 / account.lowestRate + SLACK_MS;
    if (throttleMs > allowedMs) {
      throw new InvariantBroken(
          NobodyStarves.class,
          String.format(
              "%s is to wait for %d ms, by its quota it would be %d ms",
              client, throttleMs, allowedMs));
    }
  }

  /// How often clients were told to wait.
  public long waits() {
    return waits;
  }

  /// Until no client waits any more. Removing its quota does not end a client's wait.
  public long remainingWaitNanos() {
    return Math.max(0, lastWaitEndNanos - nanos.getAsLong());
  }

  /// When a client that was just told may send again.
  public long after(int throttleMs) {
    return nanos.getAsLong() + throttleMs * NANOS_PER_MS;
  }
}

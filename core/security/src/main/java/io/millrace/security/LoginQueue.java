package io.millrace.security;

import io.millrace.runtime.Clock;
import io.millrace.runtime.scheduling.FairQueue;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The SASL tokens of one listener that wait for a mechanism that may block. Thread-safe.
///
/// One is checked at a time, because Kafka never calls a callback handler concurrently. Clients
/// share that time equally. All tokens that were rejected before count as one client, so a stale
/// password does not delay the right one of the same user. A connection has at most one entry, and
/// cancels it when it closes.
public final class LoginQueue {

  private static final long QUANTUM_NANOS = 50_000_000;
  private static final int MAX_REJECTED = 4_096;
  private static final Object RETRIES = "retries";

  static final class Login {
    private final int tokenHash;
    private final Clock clock;
    private final BooleanSupplier check;
    private Object client;

    /// @param client compared with `equals`
    /// @param check returns whether the token was accepted
    Login(Object client, byte[] token, Clock clock, BooleanSupplier check) {
      this.client = client;
      this.tokenHash = Arrays.hashCode(token);
      this.clock = clock;
      this.check = check;
    }
  }

  private final Executor thread;
  private final FairQueue<Object, Login> waiting = new FairQueue<>(QUANTUM_NANOS);

  /// Only affects the order, so a collision is harmless.
  private final SequencedSet<Integer> rejected = new LinkedHashSet<>();

  private boolean running;

  public LoginQueue(Executor thread) {
    this.thread = thread;
  }

  void submit(Login login) {
    synchronized (this) {
      waiting.add(login.client, login);
      if (running) {
        return;
      }
      running = true;
    }
    thread.execute(this::checkNext);
  }

  synchronized void cancel(Login login) {
    waiting.remove(login.client, login);
  }

  private void checkNext() {
    if (poll() instanceof Login login) {
      long startNanos = login.clock.nanos();
      boolean accepted = false;
      try {
        accepted = login.check.getAsBoolean();
      } finally {
        onChecked(login, accepted, login.clock.nanos() - startNanos);
        thread.execute(this::checkNext);
      }
    }
  }

  private synchronized @Nullable Login poll() {
    Login next = waiting.poll();
    while (next != null && !next.client.equals(RETRIES) && rejected.contains(next.tokenHash)) {
      next.client = RETRIES;
      waiting.add(RETRIES, next);
      next = waiting.poll();
    }
    running = next != null;
    return next;
  }

  private synchronized void onChecked(Login login, boolean accepted, long nanos) {
    waiting.charge(login.client, nanos);
    if (accepted) {
      rejected.remove(login.tokenHash);
    } else if (rejected.add(login.tokenHash) && rejected.size() > MAX_REJECTED) {
      rejected.removeFirst();
    }
  }
}

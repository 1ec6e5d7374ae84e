package io.millrace.benchmark.hostile;

import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Connections that send bad requests at a fixed rate, each on a thread of its own. Whoever is hung
/// up on connects again.
public final class HostileClients implements AutoCloseable {
  private static final int CONNECTIONS = 16;
  private static final int IN_FLIGHT = 5;
  private static final long POLL_NANOS = 5_000_000;
  private static final double NANOS = 1e9;

  private final int port;
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong answered = new AtomicLong();
  private final AtomicLong closed = new AtomicLong();
  private final AtomicLong unanswered = new AtomicLong();
  private final AtomicBoolean ended = new AtomicBoolean();
  private final List<Thread> threads = new ArrayList<>();

  /// What became of the requests.
  ///
  /// @param closed connections that the broker has closed
  /// @param unanswered requests that were given up with their connection
  public record Outcomes(long sent, long answered, long closed, long unanswered) {}

  private HostileClients(int port) {
    this.port = port;
  }

  /// Begins to send `perSecond` requests a second.
  ///
  /// @param port of the loopback address
  /// @param requests makes one for each connection, which takes requests with their lengths from it
  static HostileClients start(int port, double perSecond, Supplier<BadRequests> requests) {
    HostileClients clients = new HostileClients(port);
    long everyNanos = Math.round(CONNECTIONS * NANOS / perSecond);
    for (int i = 0; i < CONNECTIONS; i++) {
      BadRequests own = requests.get();
      clients.threads.add(
          Thread.ofPlatform()
              .daemon()
              .name("hostile-" + i)
              .start(() -> clients.run(own, everyNanos)));
    }
    return clients;
  }

  public Outcomes outcomes() {
    return new Outcomes(sent.get(), answered.get(), closed.get(), unanswered.get());
  }

  /// Whether the broker took no connection any more.
  boolean gaveUp() {
    return ended.get();
  }

  private void run(BadRequests requests, long everyNanos) {
    long due = System.nanoTime();
    while (!ended.get()) {
      try (HostileConnection connection = new HostileConnection(port)) {
        due = use(connection, requests, due, everyNanos);
      } catch (ConnectException _) {
        // Nobody listens any more: whoever measures finds that out.
        ended.set(true);
      } catch (IOException _) {
        closed.incrementAndGet();
      }
    }
  }

  /// Sends until the broker closes the connection or does not answer.
  ///
  /// @return when the next request is due
  private long use(
      HostileConnection connection, BadRequests requests, long firstDue, long everyNanos)
      throws IOException {
    long due = firstDue;
    while (!ended.get()) {
      int answers = connection.receive();
      if (answers < 0) {
        closed.incrementAndGet();
        return due;
      }
      answered.addAndGet(answers);
      if (connection.isStuck()) {
        unanswered.addAndGet(connection.unanswered());
        return due;
      }
      long early = due - System.nanoTime();
      if (early > 0 || connection.unanswered() >= IN_FLIGHT) {
        LockSupport.parkNanos(early > 0 ? Math.min(early, POLL_NANOS) : POLL_NANOS);
      } else {
        sent.incrementAndGet();
        due += everyNanos;
        connection.send(requests.next());
      }
    }
    return due;
  }

  /// Ends them all and waits until they have.
  @Override
  public void close() {
    ended.set(true);
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }
}

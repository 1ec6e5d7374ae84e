package io.millrace.acceptance.year;

import io.millrace.acceptance.harness.Await;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A thread that repeats a client's rounds, and creates the client again after an error, as a
/// supervisor would.
final class Application {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  interface Client extends AutoCloseable {
    /// Does some work that needs the cluster.
    ///
    /// @return false if there was none
    boolean round();

    /// The time to wait after a round that took this long.
    default Duration pause(Duration round) {
      return PAUSE;
    }

    @Override
    void close();
  }

  private final Consumer<String> log;
  private final Consumer<Throwable> onError;
  private final String name;
  private final Thread thread;
  private final AtomicLong rounds = new AtomicLong();
  private final AtomicInteger failures = new AtomicInteger();
  private volatile long hurriedRounds;
  private volatile long maxRounds = Long.MAX_VALUE;
  private volatile boolean stopping;
  private boolean interruptible;

  /// @param onError gets each error before the restart
  Application(
      Consumer<String> log, String name, Supplier<Client> clients, Consumer<Throwable> onError) {
    this.log = log;
    this.onError = onError;
    this.name = name;
    thread = Thread.ofPlatform().name(name).daemon().start(() -> run(clients));
  }

  private void run(Supplier<Client> clients) {
    while (!stopping) {
      try (Client client = clients.get()) {
        repeat(client);
      } catch (RuntimeException | AssertionError e) {
        if (!stopping) {
          failures.incrementAndGet();
          onError.accept(e);
          log.accept(name + " restarts after " + e);
          LockSupport.parkNanos(PAUSE.toNanos());
        }
      }
    }
  }

  private void repeat(Client client) {
    setInterruptible(true);
    try {
      while (!stopping) {
        long startNs = System.nanoTime();
        if (rounds.get() < maxRounds && client.round()) {
          rounds.incrementAndGet();
        }
        if (rounds.get() >= hurriedRounds) {
          LockSupport.parkNanos(
              client.pause(Duration.ofNanos(System.nanoTime() - startNs)).toNanos());
        }
      }
    } finally {
      setInterruptible(false);
    }
  }

  /// A consumer that is interrupted while it closes leaves its threads running.
  private synchronized void setInterruptible(boolean value) {
    interruptible = value;
    Thread.interrupted();
  }

  /// Does this many more rounds without a pause.
  ///
  /// @param thenRest whether to keep the client idle afterwards, until the next call
  void hurry(int count, boolean thenRest) {
    hurriedRounds = rounds.get() + count;
    maxRounds = thenRest ? hurriedRounds : Long.MAX_VALUE;
    LockSupport.unpark(thread);
  }

  int failures() {
    return failures.get();
  }

  void awaitRounds() {
    awaitTotal(hurriedRounds);
  }

  /// Waits until it has completed this many more rounds.
  void awaitRounds(int count) {
    awaitTotal(rounds.get() + count);
  }

  private void awaitTotal(long total) {
    Await.until(name + " continues", Wait.PATIENCE, rounds::get, it -> it >= total);
  }

  /// Ends after the current round.
  void finish() {
    stopping = true;
    LockSupport.unpark(thread);
  }

  /// Interrupts the current round, and ends.
  synchronized void abort() {
    stopping = true;
    if (interruptible) {
      thread.interrupt();
    }
  }

  void join() {
    Await.until(name + " ends", Wait.PATIENCE, thread::isAlive, alive -> !alive);
  }
}

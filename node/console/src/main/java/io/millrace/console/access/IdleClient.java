package io.millrace.console.access;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A client that all share. The first who wants it opens it. It is closed when nobody has wanted it
/// for a while, so that a node keeps no connections while nobody looks. A monitor.
final class IdleClient<T> implements AutoCloseable {

  private final long idleNanos;
  private final Supplier<T> opening;
  private final Consumer<T> closing;
  private @Nullable T client;
  private long wantedNanos;

  /// @param idle for so long it is kept for the next; longer than any of its requests takes
  IdleClient(Duration idle, Supplier<T> opening, Consumer<T> closing) {
    this.idleNanos = idle.toNanos();
    this.opening = opening;
    this.closing = closing;
  }

  synchronized T get() {
    wantedNanos = System.nanoTime();
    T open = client;
    if (open == null) {
      T opened = opening.get();
      client = opened;
      Thread.ofVirtual().name("console-idle").start(() -> closeWhenIdle(opened));
      return opened;
    }
    return open;
  }

  private synchronized void closeWhenIdle(T watched) {
    try {
      while (client == watched) {
        long leftNanos = wantedNanos + idleNanos - System.nanoTime();
        if (leftNanos <= 0) {
          close();
        } else {
          wait(leftNanos / 1_000_000, (int) (leftNanos % 1_000_000));
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// The next who wants it opens another.
  @Override
  public synchronized void close() {
    T open = client;
    client = null;
    notifyAll();
    if (open != null) {
      closing.accept(open);
    }
  }
}

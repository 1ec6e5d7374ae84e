package io.millrace.export.delivery;

import io.millrace.runtime.Backoff;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What waits to be sent to one system, and the thread that sends it.
///
/// ```
///  gather → send → taken: gather
///             ↓ failed
///           pause, twice as long each time → send the same again
/// ```
///
/// Meanwhile the queue fills, and what comes then is dropped. Its monitor guards the queue alone
/// and is never held while something is sent.
///
/// @param <T> an item
public final class Outbox<T> implements AutoCloseable {

  /// The way to the other side. May block; called by one thread.
  @FunctionalInterface
  public interface Sink<T> {
    /// @throws IOException where the batch is to be sent again
    SendResult<T> send(List<T> batch) throws IOException, InterruptedException;
  }

  private record Weighed<T>(T item, int bytes) {}

  private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
  private static final int BATCH_BYTES = 2 << 20;
  private static final int BATCH_ITEMS = 5_000;

  private final String name;
  private final Sink<T> sink;
  private final long mostBytes;
  private final long batchBytes;
  private final Pace pace;
  private final Thread thread;

  // Guarded by this.
  private final ArrayDeque<Weighed<T>> queue = new ArrayDeque<>();
  private long bytes;
  private boolean sending;
  private long sendingSinceNanos;
  private boolean closing;
  private long endNanos;
  private long sent;
  private long dropped;
  private long refused;

  // The thread's own.
  private long said;
  private long saidNanos;
  private boolean failing;
  private boolean warned;
  private String why = "";

  /// @param name of the other side, for log and metrics
  /// @param mostBytes that may wait
  public Outbox(String name, Sink<T> sink, long mostBytes, Pace pace) {
    this.name = name;
    this.sink = sink;
    this.mostBytes = mostBytes;
    this.batchBytes = Math.min(BATCH_BYTES, mostBytes / 4);
    this.pace = pace;
    this.saidNanos = System.nanoTime() - pace.say() * 1_000_000;
    this.thread = Thread.ofPlatform().name("export-" + name).daemon().unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  /// Takes an item, or drops it where there is no room. Never waits for the other side.
  ///
  /// @param size about so many bytes of memory
  public synchronized void offer(T item, int size) {
    if (closing || bytes + size > mostBytes) {
      dropped++;
      return;
    }
    queue.add(new Weighed<>(item, size));
    bytes += size;
    if (queue.size() == 1 || bytes >= batchBytes) {
      notifyAll();
    }
  }

  /// Adds an item with back-pressure, so that an export may be larger than the queue. Waits while
  /// the queue is half full, which leaves room for callers of [#offer]. Once the receiver has
  /// stalled, it behaves like [#offer].
  public synchronized void put(T item, int size) {
    try {
      while (!closing && bytes > mostBytes / 2) {
        long leftMs =
            pace.stall() - (sending ? (System.nanoTime() - sendingSinceNanos) / 1_000_000 : 0);
        if (leftMs <= 0) {
          break;
        }
        wait(leftMs);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    offer(item, size);
  }

  /// What has happened so far, and what waits.
  public synchronized Delivered delivered() {
    return new Delivered(name, sent, dropped, refused, bytes);
  }

  private void run() {
    try {
      List<T> batch = gather();
      while (!batch.isEmpty()) {
        deliver(batch);
        batch = gather();
      }
    } catch (InterruptedException _) {
      // The process ends, and has waited long enough.
    }
    synchronized (this) {
      dropped += queue.size();
      queue.clear();
    }
    tellLosses(true);
  }

  /// The next batch; empty at the end.
  private synchronized List<T> gather() throws InterruptedException {
    sending = false;
    while (queue.isEmpty() && !closing) {
      wait();
    }
    long until = System.nanoTime() + pace.gather() * 1_000_000;
    while (!closing && bytes < batchBytes && until - System.nanoTime() > 0) {
      wait(Math.max(1, (until - System.nanoTime()) / 1_000_000));
    }
    List<T> batch = new ArrayList<>();
    long size = 0;
    while (!queue.isEmpty() && size < batchBytes && batch.size() < BATCH_ITEMS) {
      Weighed<T> next = queue.remove();
      size += next.bytes();
      batch.add(next.item());
    }
    bytes -= size;
    sending = true;
    sendingSinceNanos = System.nanoTime();
    notifyAll();
    return batch;
  }

  private void deliver(List<T> batch) throws InterruptedException {
    List<T> left = batch;
    var backoff = new Backoff(pace.firstRetry(), pace.mostRetry());
    int retries = 0;
    while (!left.isEmpty()) {
      SendResult<T> answer;
      try {
        answer = sink.send(left);
      } catch (IOException | RuntimeException | OutOfMemoryError e) {
        String reason = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        answer =
            e instanceof IOException
                ? SendResult.retry(left, 0, reason)
                : SendResult.rejected(left.size(), "cannot be written: " + e);
      }
      note(answer);
      if (!answer.retry().isEmpty() && !pause(backoff.delayMs(retries), answer.retryAfterMs())) {
        synchronized (this) {
          dropped += answer.retry().size();
        }
        return;
      }
      retries = answer.retry().size() < left.size() ? 0 : retries + 1;
      left = answer.retry();
    }
  }

  private void note(SendResult<T> answer) {
    synchronized (this) {
      sent += answer.accepted();
      refused += answer.rejected();
    }
    if (!answer.retry().isEmpty() && !failing) {
      failing = true;
      LOG.warn("Export to {} failed and will be retried: {}", name, answer.reason());
    } else if (answer.retry().isEmpty() && answer.accepted() > 0 && failing) {
      failing = false;
      LOG.info("Export to {} has recovered", name);
    }
    if (answer.rejected() > 0) {
      LOG.debug("{} refuses {}: {}", name, answer.rejected(), answer.reason());
      why = answer.reason();
    } else if (answer.retry().isEmpty() && !answer.reason().isEmpty() && !warned) {
      warned = true;
      LOG.warn("{} accepted an export with a warning: {}", name, answer.reason());
    }
    tellLosses(false);
  }

  /// One line a minute at most, whatever is lost.
  private void tellLosses(boolean last) {
    Delivered now = delivered();
    long lost = now.dropped() + now.refused();
    if (lost > said && (last || System.nanoTime() - saidNanos >= pace.say() * 1_000_000)) {
      LOG.warn(
          "{} items were not exported to {}. Since the start, {} were dropped and {} rejected{}",
          lost - said,
          name,
          now.dropped(),
          now.refused(),
          why.isEmpty() ? "" : " (" + why + ")");
      saidNanos = System.nanoTime();
      said = lost;
    }
  }

  /// Waits, a little less or more so that nodes do not come together.
  ///
  /// @return false where there is no time left
  private synchronized boolean pause(long ms, long minMs) throws InterruptedException {
    long random = ThreadLocalRandom.current().nextLong(ms / 2 + 1);
    long until = System.nanoTime() + (Math.max(minMs, ms * 3 / 4) + random) * 1_000_000;
    while (until - System.nanoTime() > 0) {
      if (closing && endNanos - until < 0) {
        return false;
      }
      wait(Math.max(1, (until - System.nanoTime()) / 1_000_000));
    }
    return true;
  }

  /// Sends what waits, as far as there is time.
  @Override
  public void close() {
    synchronized (this) {
      if (closing) {
        return;
      }
      closing = true;
      endNanos = System.nanoTime() + pace.end() * 1_000_000;
      notifyAll();
    }
    try {
      thread.join(pace.end());
      thread.interrupt();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

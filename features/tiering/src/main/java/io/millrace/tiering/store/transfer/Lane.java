package io.millrace.tiering.store.transfer;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Timer;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.StoreSettings;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A queue of requests to a store. Thread-safe: its state and its answers belong to one loop.
///
/// A request begins when a place is free and the rate has paid for the bytes of the one before. It
/// may take the timeout, and as long again for every 32 MiB.
public final class Lane {
  private static final double BYTES_PER_TIMEOUT = 32 << 20;

  private final EventLoop loop;
  private final Clock clock;
  private final long timeoutNanos;
  private final ArrayDeque<Request<?>> waiting = new ArrayDeque<>();
  private int freePlaces;
  private long bytesPerSecond = Long.MAX_VALUE;
  private long lastBytes;
  private long lastNanos;
  private @Nullable Timer pause;

  Lane(EventLoop loop, Clock clock, int places, long timeoutMs) {
    this.loop = loop;
    this.clock = clock;
    this.freePlaces = places;
    this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    this.lastNanos = clock.nanos();
  }

  /// `call`, waiting for its turn and answered exactly once.
  ///
  /// @param subject names it in a failure
  public <T> Call<T> queued(String subject, long bytes, Call<T> call) {
    return then ->
        loop.execute(() -> {
          waiting.add(new Request<>(subject, bytes, call, then));
          advance();
        });
  }

  void limit(long rate) {
    loop.execute(() -> {
      bytesPerSecond = Math.max(1, rate);
      advance();
    });
  }

  private void advance() {
    if (pause != null) {
      pause.cancel();
      pause = null;
    }
    while (freePlaces > 0 && !waiting.isEmpty()) {
      long owedNanos = (long) (lastBytes * 1e9 / bytesPerSecond) - (clock.nanos() - lastNanos);
      if (owedNanos > 0) {
        pause = loop.schedule(owedNanos, this::advance);
        return;
      }
      waiting.remove().begin();
    }
  }

  private final class Request<T> {
    private final String subject;
    private final long bytes;
    private final Call<T> call;
    private final Completion<T> then;
    private final long queuedNanos = clock.nanos();
    private @Nullable Timer deadline;

    Request(String subject, long bytes, Call<T> call, Completion<T> then) {
      this.subject = subject;
      this.bytes = bytes;
      this.call = call;
      this.then = then;
    }

    void begin() {
      freePlaces--;
      lastBytes = bytes;
      lastNanos = clock.nanos();
      deadline =
          loop.schedule((long) (timeoutNanos * (1 + bytes / BYTES_PER_TIMEOUT)), this::expire);
      call.start(
          Completion.of(
              result -> loop.execute(() -> end(() -> then.onDone(result))),
              failure -> loop.execute(() -> end(() -> then.onFailed(failure)))));
    }

    /// Requests that have waited as long fail too: else each would add its timeout to the next.
    private void expire() {
      while (!waiting.isEmpty() && clock.nanos() - waiting.element().queuedNanos >= timeoutNanos) {
        waiting.remove().timeOut();
      }
      end(this::timeOut);
    }

    private void timeOut() {
      then.onFailed(
          new IOException(
              subject + ": the store did not respond within " + StoreSettings.TIMEOUT_MS));
    }

    private void end(Runnable answer) {
      if (deadline == null) {
        return;
      }
      deadline.cancel();
      deadline = null;
      freePlaces++;
      advance();
      answer.run();
    }
  }
}

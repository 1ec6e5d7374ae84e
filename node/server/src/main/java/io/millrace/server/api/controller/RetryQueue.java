package io.millrace.server.api.controller;

import io.millrace.runtime.EventLoop;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/// Retries requests in the order of their arrival, one at a time, like the queue of Kafka's channel
/// to the controller. Otherwise a change whose client has given up could overwrite a later one.
/// While no request awaits a retry, new ones start at once. Thread-safe.
final class RetryQueue {
  private static final long BACKOFF_NANOS = 20_000_000;

  enum Outcome {
    DONE,
    RETRY
  }

  private record Entry(long sequence, EventLoop loop, Supplier<CompletionStage<Outcome>> attempt) {}

  // Guarded by this.
  private final PriorityQueue<Entry> waiting =
      new PriorityQueue<>(Comparator.comparingLong(Entry::sequence));
  private long nextSequence;

  /// Whether a retry is scheduled or in flight.
  private boolean retrying;

  /// @param loop runs the timers of this request
  /// @param attempt runs on any thread, and neither throws nor completes exceptionally
  void submit(EventLoop loop, Supplier<CompletionStage<Outcome>> attempt) {
    Entry entry;
    synchronized (this) {
      entry = new Entry(nextSequence++, loop, attempt);
      if (retrying) {
        waiting.add(entry);
        return;
      }
    }
    attempt.get().thenAccept(outcome -> onFirstAttempt(entry, outcome));
  }

  private void onFirstAttempt(Entry entry, Outcome outcome) {
    if (outcome == Outcome.RETRY && enqueue(entry)) {
      entry.loop().schedule(BACKOFF_NANOS, this::retryOldest);
    }
  }

  /// @return whether the caller must start the retries
  private synchronized boolean enqueue(Entry entry) {
    waiting.add(entry);
    boolean wasIdle = !retrying;
    retrying = true;
    return wasIdle;
  }

  private void retryOldest() {
    Entry oldest;
    synchronized (this) {
      oldest = waiting.poll();
      retrying = oldest != null;
    }
    if (oldest != null) {
      oldest.attempt().get().thenAccept(outcome -> onRetry(oldest, outcome));
    }
  }

  private void onRetry(Entry entry, Outcome outcome) {
    if (outcome == Outcome.RETRY) {
      enqueue(entry);
      entry.loop().schedule(BACKOFF_NANOS, this::retryOldest);
    } else {
      entry.loop().executeAfterPoll(this::retryOldest);
    }
  }
}

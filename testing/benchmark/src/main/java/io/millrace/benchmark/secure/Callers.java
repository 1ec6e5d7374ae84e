package io.millrace.benchmark.secure;

import io.millrace.benchmark.load.Waits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/// Clients that come and go: some threads that do the same again and again. There are enough that
/// the broker never waits for them.
final class Callers {
  private static final int THREADS = 4;

  /// One client, from its connection to its close.
  @FunctionalInterface
  interface Call {
    void run() throws IOException;
  }

  private Callers() {}

  /// Calls for so long, and returns how often.
  static long during(double seconds, Call call) {
    return run(Long.MAX_VALUE, System.nanoTime() + (long) (seconds * 1e9), call);
  }

  /// Calls so often.
  static void times(long calls, Call call) {
    run(calls, Long.MAX_VALUE, call);
  }

  private static long run(long most, long deadlineNanos, Call call) {
    AtomicLong begun = new AtomicLong();
    AtomicLong done = new AtomicLong();
    List<Future<?>> callers = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
      for (int i = 0; i < THREADS; i++) {
        callers.add(
            threads.submit(() -> {
              while (System.nanoTime() < deadlineNanos && begun.incrementAndGet() <= most) {
                call.run();
                done.incrementAndGet();
              }
              return null;
            }));
      }
    }
    callers.forEach(caller -> Waits.await(caller, "a client failed"));
    return done.get();
  }
}

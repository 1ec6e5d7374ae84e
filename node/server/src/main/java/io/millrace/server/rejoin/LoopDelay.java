package io.millrace.server.rejoin;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import java.util.List;

/// How late timers run on the connection loops, which is also how long a request waits there.
/// Thread-safe.
final class LoopDelay {
  private static final long INTERVAL_NANOS = 20_000_000;

  private final Clock clock;
  private final List<Probe> probes;
  private volatile boolean stopped;

  LoopDelay(Clock clock, List<? extends EventLoop> loops) {
    this.clock = clock;
    this.probes = loops.stream().map(Probe::new).toList();
  }

  void start() {
    probes.forEach(probe -> probe.loop.execute(probe::schedule));
  }

  void stop() {
    stopped = true;
  }

  /// The mean since the last call, on the slowest loop.
  long takeMeanNanos() {
    return probes.stream().mapToLong(Probe::takeMeanNanos).max().orElse(0);
  }

  private final class Probe {
    private final EventLoop loop;
    private long dueNanos = clock.nanos();
    private long sumNanos;
    private int samples;

    Probe(EventLoop loop) {
      this.loop = loop;
    }

    synchronized void schedule() {
      if (!stopped) {
        dueNanos = clock.nanos() + INTERVAL_NANOS;
        loop.schedule(INTERVAL_NANOS, this::onTimer);
      }
    }

    private synchronized void onTimer() {
      sumNanos += clock.nanos() - dueNanos;
      samples++;
      schedule();
    }

    /// Includes the overdue timer of a loop that is blocked.
    synchronized long takeMeanNanos() {
      long mean = (sumNanos + Math.max(0, clock.nanos() - dueNanos)) / Math.max(1, samples);
      sumNanos = 0;
      samples = 0;
      return mean;
    }
  }
}

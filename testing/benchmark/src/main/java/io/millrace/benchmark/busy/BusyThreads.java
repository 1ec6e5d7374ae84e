package io.millrace.benchmark.busy;

import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Neighbours;
import java.util.Map;

/// Threads that want a core all the time. They share the broker's session and control group, so
/// Linux gives each of them as much as each thread of the broker.
public final class BusyThreads implements Neighbours {
  private final int threads;
  private volatile boolean closed;

  public BusyThreads(int threads) {
    this.threads = threads;
    for (int i = 0; i < threads; i++) {
      Thread.ofPlatform().daemon().name("busy-" + i).start(this::spin);
    }
  }

  private void spin() {
    while (!closed) {
      // No hint to the processor: a hypervisor would take the core away for it.
    }
  }

  @Override
  public void count(Map<Metric, Double> values, double seconds) {}

  @Override
  public String story() {
    return "the CPU of " + threads + " busy threads counts as the client's";
  }

  @Override
  public void close() {
    closed = true;
  }
}

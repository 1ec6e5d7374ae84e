package io.millrace.benchmark.busy;

import io.millrace.benchmark.load.Waits;
import java.util.concurrent.CompletableFuture;

/// The thread that drives the neighbours' connections. Its failure fails the run.
final class NeighbourThread {
  private final String name;
  private CompletableFuture<Void> work = CompletableFuture.completedFuture(null);
  private volatile boolean stopped;

  NeighbourThread(String name) {
    this.name = name;
  }

  /// @param rounds ends when [#goOn] says so
  void start(Runnable rounds) {
    work = CompletableFuture.runAsync(rounds, Thread.ofPlatform().daemon().name(name)::start);
  }

  boolean goOn() {
    return !stopped;
  }

  /// Waits for the current round.
  void stop() {
    stopped = true;
    Waits.await(work, "the " + name + " have failed");
  }
}

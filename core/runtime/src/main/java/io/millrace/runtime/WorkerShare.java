package io.millrace.runtime;

import java.util.ArrayDeque;

/// Runs jobs that may take long on a few of the workers, and begins them in their order. The other
/// workers stay free for syncs, which producers wait for.
public final class WorkerShare implements Workers {

  private final Workers workers;
  private final int atATime;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private int running;

  public WorkerShare(Workers workers, int atATime) {
    this.workers = workers;
    this.atATime = atATime;
  }

  /// Half of the workers that the smallest node has.
  public static WorkerShare forClients(Workers workers) {
    return new WorkerShare(workers, 2);
  }

  @Override
  public void execute(Runnable job) {
    synchronized (waiting) {
      if (running == atATime) {
        waiting.add(job);
        return;
      }
      running++;
    }
    start(job);
  }

  private void start(Runnable job) {
    workers.execute(() -> {
      try {
        job.run();
      } finally {
        next();
      }
    });
  }

  private void next() {
    Runnable job;
    synchronized (waiting) {
      job = waiting.poll();
      if (job == null) {
        running--;
      }
    }
    if (job != null) {
      start(job);
    }
  }
}

package io.millrace.virtual;

import io.millrace.runtime.Workers;
import java.util.ArrayDeque;
import java.util.random.RandomGenerator;

/// Runs each job by itself, at a random moment soon.
///
/// While a job lets the world go on, the other jobs of its node are held. They might need its lock,
/// and all run on one thread. They do not wait for the rest of its time, as if they had workers of
/// their own.
final class VirtualWorkers implements Workers {

  private static final int DELAY_NANOS = 200_000;

  private final VirtualNode node;
  private final Scheduler scheduler;
  private final String where;
  private final RandomGenerator random;
  private final ArrayDeque<Runnable> held = new ArrayDeque<>();
  private boolean busy;

  VirtualWorkers(VirtualNode node, Scheduler scheduler, RandomGenerator random) {
    this.node = node;
    this.scheduler = scheduler;
    this.where = node.incarnation() + "/workers";
    this.random = random;
  }

  @Override
  public void execute(Runnable job) {
    long at = scheduler.now() + random.nextInt(DELAY_NANOS);
    scheduler.at(at, node, "job", () -> begin(job));
  }

  private void begin(Runnable job) {
    if (busy) {
      held.add(job);
      return;
    }
    busy = true;
    try {
      scheduler.run(node, null, where, "job", job);
    } finally {
      busy = false;
    }
    while (!held.isEmpty()) {
      Runnable next = held.remove();
      scheduler.beside(node, "job", () -> begin(next));
    }
  }
}

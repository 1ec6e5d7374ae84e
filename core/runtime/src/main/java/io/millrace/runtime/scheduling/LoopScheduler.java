package io.millrace.runtime.scheduling;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Shares one connection loop: among [WorkClass]es by weight, within a class among applications,
/// and within an application among its tasks in FIFO order. Confined to its loop.
///
/// ```
/// poll the sockets --> work runs inline, up to INLINE_NANOS; the rest is submitted
///        ^         --> submitted tasks take turns, for ROUND_NANOS --+
///        +-----------------------------------------------------------+
/// ```
///
/// The scheduler only orders work: the loop never sleeps while a task is queued. A task is queued
/// at most once, and a connection has a fixed number of them, which bounds the queues.
public final class LoopScheduler {

  static final long INLINE_NANOS = 1_000_000;
  static final long ROUND_NANOS = 500_000;
  static final long QUANTUM_NANOS = 100_000;

  /// Ends rounds even if the clock is too coarse to measure a turn.
  private static final long MIN_TURN_NANOS = 2_000;

  /// A reusable step.
  public static final class Task {
    private final Runnable step;
    private WorkClass workClass = WorkClass.METADATA;

    /// Null unless the task is queued.
    private @Nullable Object application;

    public Task(Runnable step) {
      this.step = step;
    }

    public boolean isQueued() {
      return application != null;
    }
  }

  private final Executor afterPoll;
  private final LongSupplier clock;
  private final Runnable round = this::runRound;

  /// Contains each class that has tasks.
  private final FairQueue<WorkClass, WorkClass> classes = new FairQueue<>(QUANTUM_NANOS);

  private final List<FairQueue<Object, Task>> tasksByClass = new ArrayList<>();
  private boolean roundPosted;
  private boolean inTurn;

  /// The work recorded in the current turn, or else since the last poll.
  private long usedNanos;

  /// @param afterPoll runs a step on the loop after its next poll
  public LoopScheduler(Executor afterPoll, LongSupplier clock) {
    this.afterPoll = afterPoll;
    this.clock = clock;
    for (WorkClass _ : WorkClass.values()) {
      tasksByClass.add(new FairQueue<>(QUANTUM_NANOS));
    }
  }

  /// Whether the caller may do one piece of work now, and then [#record] it. Otherwise it must
  /// [#submit] a task. Always true at the start of a turn.
  public boolean mayRun(WorkClass workClass) {
    if (workClass == WorkClass.CLUSTER) {
      return true;
    }
    if (inTurn) {
      return usedNanos < (classes.isEmpty() ? ROUND_NANOS : QUANTUM_NANOS);
    }
    return usedNanos < INLINE_NANOS && (!roundPosted || tasks(workClass).isEmpty());
  }

  /// Counts work. A turn is charged what it records or what it takes, whichever is more.
  public void record(long nanos) {
    usedNanos += nanos;
  }

  /// Queues a task, unless it is queued already.
  ///
  /// @param application compared with `equals`
  public void submit(Task task, WorkClass workClass, Object application) {
    if (!task.isQueued()) {
      task.workClass = workClass;
      task.application = application;
      tasks(workClass).add(application, task);
      classes.add(workClass, workClass);
      maybePostRound();
    }
  }

  public void cancel(Task task) {
    if (task.application != null) {
      FairQueue<Object, Task> tasks = tasks(task.workClass);
      tasks.remove(task.application, task);
      task.application = null;
      if (tasks.isEmpty()) {
        classes.remove(task.workClass, task.workClass);
      }
    }
  }

  /// Called by the loop before each poll.
  public void onPoll() {
    usedNanos = 0;
  }

  private FairQueue<Object, Task> tasks(WorkClass workClass) {
    return tasksByClass.get(workClass.ordinal());
  }

  private void maybePostRound() {
    if (!roundPosted && !classes.isEmpty()) {
      roundPosted = true;
      afterPoll.execute(round);
    }
  }

  private void runRound() {
    inTurn = true;
    try {
      long leftNanos = ROUND_NANOS;
      while (leftNanos > 0 && classes.poll() instanceof WorkClass next) {
        leftNanos -= runTurn(next);
      }
    } finally {
      inTurn = false;
      usedNanos = 0;
      roundPosted = false;
      maybePostRound();
    }
  }

  /// @return the charged time
  private long runTurn(WorkClass workClass) {
    FairQueue<Object, Task> tasks = tasks(workClass);
    Task task = Objects.requireNonNull(tasks.poll());
    if (!tasks.isEmpty()) {
      classes.add(workClass, workClass);
    }
    Object application = Objects.requireNonNull(task.application);
    task.application = null;
    usedNanos = 0;
    long startNanos = clock.getAsLong();
    task.step.run();
    long costNanos = Math.max(clock.getAsLong() - startNanos, Math.max(usedNanos, MIN_TURN_NANOS));
    tasks.charge(application, costNanos);
    classes.charge(workClass, costNanos / workClass.weight);
    return costNanos;
  }
}

package io.millrace.concurrency;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Timer;
import io.millrace.runtime.Workers;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/// The threads of one scenario: each job gets its own. Time stands still.
public final class Threads implements Workers, Clock {
  private static final AtomicInteger SWITCH_POINT = new AtomicInteger();

  private static final ThreadLocal<ReentrantLock> OWN_LOCK =
      ThreadLocal.withInitial(ReentrantLock::new);

  private final Queue<Thread> started = new ConcurrentLinkedQueue<>();

  /// Starting a thread takes many steps, so jobs would rarely overlap without this barrier.
  private CompletableFuture<?> running = new CompletableFuture<>();

  @Override
  public void execute(Runnable job) {
    CompletableFuture<?> start = running;
    Thread thread =
        new Thread(() -> {
          start.join();
          job.run();
        });
    thread.start();
    started.add(thread);
  }

  /// Runs the jobs concurrently with those submitted before, and waits for them and for all work
  /// that they cause.
  public void run(Runnable... jobs) {
    List.of(jobs).forEach(this::execute);
    running.complete(null);
    try {
      for (Thread thread = started.poll(); thread != null; thread = started.poll()) {
        thread.join();
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    running = new CompletableFuture<>();
  }

  /// A loop that runs its steps in order, one at a time.
  public EventLoop newLoop() {
    Queue<Runnable> steps = new ConcurrentLinkedQueue<>();
    return new EventLoop() {
      @Override
      public String name() {
        return "loop";
      }

      @Override
      public boolean inLoop() {
        return Thread.holdsLock(steps);
      }

      @Override
      public void execute(Runnable step) {
        steps.add(step);
        Threads.this.execute(() -> {
          synchronized (steps) {
            steps.remove().run();
          }
        });
      }

      @Override
      public Timer schedule(long delayNanos, Runnable step) {
        return () -> {};
      }
    };
  }

  @Override
  public long wallMs() {
    return 0;
  }

  @Override
  public long nanos() {
    return 0;
  }

  /// Lets Fray switch to another thread.
  public static void maySwitch() {
    // Fray reorders only conflicting operations, and takes an increment for a read.
    SWITCH_POINT.set(0);
  }

  /// A lock that excludes no other thread.
  public static ReentrantLock ownLock() {
    return OWN_LOCK.get();
  }

  /// Loses a concurrent update.
  public static int addAndGet(AtomicInteger counter, int delta) {
    int sum = counter.get() + delta;
    maySwitch();
    counter.set(sum);
    return sum;
  }
}

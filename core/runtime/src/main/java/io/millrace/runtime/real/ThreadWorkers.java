package io.millrace.runtime.real;

import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.FaultHandler;
import io.millrace.runtime.Workers;
import io.millrace.runtime.real.kernel.TimeSlice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A fixed number of threads over one queue. They start when first needed and are never
/// interrupted, since that would close the files that they work on.
final class ThreadWorkers implements Workers {

  private static final int MAX_EXTRA_THREADS = 128;

  private final String name;
  private final int limit;
  private final Supplier<TimeSlice> slices;
  private final FaultHandler faults;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Map<Thread, Long> busySinceNanos = new HashMap<>();
  private int idle;
  private boolean stopped;

  ThreadWorkers(String name, int limit, Supplier<TimeSlice> slices, FaultHandler faults) {
    this.name = name;
    this.limit = limit;
    this.slices = slices;
    this.faults = faults;
  }

  @Override
  public void execute(Runnable job) {
    lock.lock();
    try {
      jobs.add(job);
      if (idle < jobs.size() && threads.size() < limit && !stopped) {
        startThread();
      } else {
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  private void startThread() {
    Thread thread = Threads.unstarted(name + "-" + threads.size(), faults, this::run);
    threads.add(thread);
    thread.start();
  }

  /// Adds a thread for each one that a hanging disk may hold, until those return.
  void replaceStuckThreads() {
    lock.lock();
    try {
      long allowed = allowedThreads();
      while (threads.size() >= limit && threads.size() < allowed && !stopped) {
        startThread();
      }
    } finally {
      lock.unlock();
    }
  }

  private long allowedThreads() {
    long now = System.nanoTime();
    return limit
        + busySinceNanos.values().stream()
            .filter(since -> now - since >= DiskMonitor.TIMEOUT_NANOS)
            .limit(MAX_EXTRA_THREADS)
            .count();
  }

  private void run() {
    TimeSlice slice = slices.get();
    @Nullable Runnable job;
    while ((job = next()) != null) {
      slice.maybeAsk();
      try {
        job.run();
      } catch (Throwable fault) {
        faults.onFault(name, fault);
      }
    }
  }

  private @Nullable Runnable next() {
    lock.lock();
    try {
      Thread self = Thread.currentThread();
      busySinceNanos.remove(self);
      if (threads.size() > limit && threads.size() > allowedThreads() && !stopped) {
        threads.remove(self);
        return null;
      }
      while (true) {
        Runnable job = jobs.poll();
        if (job != null || stopped) {
          busySinceNanos.put(self, System.nanoTime());
          return job;
        }
        idle++;
        try {
          changed.await();
        } catch (InterruptedException e) {
          // Nobody may interrupt a worker; see above.
        } finally {
          idle--;
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /// Finishes what is queued, then ends the threads and waits for them.
  void stop() {
    List<Thread> running;
    lock.lock();
    try {
      stopped = true;
      changed.signalAll();
      running = List.copyOf(threads);
    } finally {
      lock.unlock();
    }
    running.forEach(Threads::join);
  }
}

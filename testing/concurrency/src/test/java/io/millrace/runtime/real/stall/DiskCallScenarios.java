package io.millrace.runtime.real.stall;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrency.Explores;
import io.millrace.concurrency.FakeFiles;
import io.millrace.concurrency.Threads;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.DiskMonitor;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Disk calls that other threads execute.
public final class DiskCallScenarios {
  private DiskCallScenarios() {}

  @Explores(GuardedCall.class)
  public static void noStepOverlapsASuspendedOne() {
    Threads threads = new Threads();
    var log = new GuardedLog(threads);
    threads.run(log::append, log::append);
    assertThat(log.size).isEqualTo(2);
  }

  @Explores(LoadedRanges.class)
  public static void aRangeIsLoadedOnceAndBeforeItsReadersWake() {
    Threads threads = new Threads();
    var ranges = new LoadedRanges();
    List<String> calls = new CopyOnWriteArrayList<>();
    List<Runnable> loads = new CopyOnWriteArrayList<>();
    DiskFile file = FakeFiles.reporting(calls::add);
    Runnable miss = () -> ranges.load(file, 0, 1, loads::add, () -> calls.add("wake"));
    threads.run(miss, miss);
    loads.forEach(threads::execute);
    threads.run(() -> assertThat(!ranges.contains(0, 1) || calls.contains("read")).isTrue());
    assertThat(calls).containsExactly("retain", "read", "release", "wake");
  }

  @Explores(CallTimes.class)
  public static void slowWritesOfSeveralLoopsAddUp() {
    var times = new CallTimes();
    Runnable write = () -> times.record(CallKind.WRITE, 100_000_000);
    new Threads().run(write, write, write);
    assertThat(times.areWritesSlow()).isTrue();
  }

  private static final class GuardedLog implements DiskMonitor.Guard {
    private final Threads helpers;
    private boolean suspended;
    int size;

    GuardedLog(Threads helpers) {
      this.helpers = helpers;
    }

    synchronized void append() {
      try {
        while (suspended) {
          wait();
        }
        int position = size;
        size = GuardedCall.run(helpers, new AtomicInteger(), this, false, () -> position + 1);
      } catch (IOException | InterruptedException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public Object monitor() {
      return this;
    }

    @Override
    public boolean admitsReaders() {
      return true;
    }

    @Override
    public void onSuspend() {
      suspended = true;
    }

    @Override
    public void onStall() {}

    @Override
    public void onResume() {
      suspended = false;
      notifyAll();
    }
  }
}

package io.millrace.runtime.real.stall;

import io.millrace.runtime.DiskMonitor;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/// A disk call of a worker that holds a guard. A helper thread executes it, so that the worker can
/// release the guard with [Object#wait] and finish its step later.
final class GuardedCall {
  private GuardedCall() {}

  /// @param delayed counts the calls that have held their guard for more than a tick
  /// @param blocked whether the disk is already known to hang
  static <T> T run(
      Executor helpers,
      AtomicInteger delayed,
      DiskMonitor.Guard guard,
      boolean blocked,
      DiskAction<T> action)
      throws IOException {
    var outcome = new CompletableFuture<T>();
    helpers.execute(() -> {
      try {
        outcome.complete(action.run());
      } catch (Throwable thrown) {
        outcome.completeExceptionally(thrown);
      }
    });
    long ticksLeft = blocked ? 0 : Watchdog.TIMEOUT_TICKS;
    if (!guard.admitsReaders() && ticksLeft > 0 && !awaitTick(outcome)) {
      delayed.incrementAndGet();
      do {
        ticksLeft--;
      } while (ticksLeft > 0 && !awaitTick(outcome));
      delayed.decrementAndGet();
    }
    if (!outcome.isDone()) {
      awaitReleased(guard, outcome, ticksLeft);
    }
    if (outcome.isCompletedExceptionally()) {
      throw LoopCall.rethrow(outcome.exceptionNow());
    }
    return outcome.resultNow();
  }

  /// Ignores interrupts, which would close the files of the thread's next call.
  ///
  /// @return whether the task is done
  static boolean awaitTick(Future<?> task) {
    try {
      task.get(Watchdog.TICK_NANOS, TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | InterruptedException | TimeoutException _) {
      return task.isDone();
    }
  }

  private static void awaitReleased(
      DiskMonitor.Guard guard, CompletableFuture<?> outcome, long ticksUntilStall) {
    Object monitor = guard.monitor();
    var _ =
        outcome.whenComplete((_, _) -> {
          synchronized (monitor) {
            monitor.notifyAll();
          }
        });
    guard.onSuspend();
    for (long ticks = 0; !outcome.isDone(); ticks++) {
      if (ticks == ticksUntilStall) {
        guard.onStall();
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(monitor, Watchdog.TICK_NANOS);
      } catch (InterruptedException _) {
        // The step cannot end before its call.
      }
    }
    guard.onResume();
  }
}

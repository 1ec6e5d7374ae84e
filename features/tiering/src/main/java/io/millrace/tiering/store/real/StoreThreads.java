package io.millrace.tiering.store.real;

import io.millrace.runtime.ObjectStore;
import io.millrace.runtime.real.kernel.TimeSlice;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Threads that wait for a store. Lanes do the queueing, so all are busy only if the store hangs.
///
/// Nobody interrupts them: an interrupt would close the segment's file for the whole broker.
final class StoreThreads {
  static final int MOST = 96;

  private final ThreadLocal<TimeSlice> slice;
  private final ThreadPoolExecutor pool;

  static StoreThreads writers() {
    return new StoreThreads("tier-write", TimeSlice::yielding);
  }

  /// For those that read through a [YieldingStream].
  static StoreThreads readers() {
    return new StoreThreads("tier-read", TimeSlice::stepwise);
  }

  private StoreThreads(String name, Supplier<TimeSlice> slices) {
    slice = ThreadLocal.withInitial(slices);
    pool =
        new ThreadPoolExecutor(
            0,
            MOST,
            1,
            TimeUnit.MINUTES,
            new SynchronousQueue<>(),
            Thread.ofPlatform().name(name + "-", 0).daemon().factory());
  }

  <T> void run(ObjectStore.Answer<T> then, Callable<T> work) {
    try {
      pool.execute(() -> answer(then, work));
    } catch (RejectedExecutionException e) {
      then.onFailed(
          new IOException(
              pool.isShutdown()
                  ? "the store is closed"
                  : MOST + " earlier requests still wait for the store",
              e));
    }
  }

  void close() {
    pool.shutdown();
  }

  private <T> void answer(ObjectStore.Answer<T> then, Callable<T> work) {
    slice.get().maybeAsk();
    T result;
    try {
      result = work.call();
    } catch (Exception | LinkageError e) {
      then.onFailed(e instanceof IOException failure ? failure : new IOException(e));
      return;
    }
    then.onDone(result);
  }
}

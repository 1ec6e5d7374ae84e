package io.millrace.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Observes the calls below one directory, and keeps a hanging call from stopping other work.
///
/// - A connection loop abandons a call after [#TIMEOUT_NANOS]. The directory is then *blocked*
///   until that call returns. Loops get a [DiskStalledException] at once, and other threads wait.
/// - While it is blocked, a loop's truncations, renames, deletions and closes succeed, and are
///   executed in order before any later call. So the loop can undo a failed write. [Disk#exists]
///   returns true.
/// - Other threads never abandon a call. They release their [Guard] while they wait for it.
/// - A call does not age while it runs on a CPU or waits for one.
///
/// Thread-safe.
public interface DiskMonitor {
  /// Longer than the kernel throttles a writer, and well below a broker session.
  long TIMEOUT_NANOS = 700_000_000L;

  /// For a disk that is not observed.
  DiskMonitor NONE = () -> new Sample(0, 0, -1, -1);

  /// @param pendingNanos age of the oldest unfinished call that is not a sync
  /// @param pendingSyncNanos age of the oldest unfinished sync
  /// @param latencyNanos the fastest call of the slowest kind since the last sample, without syncs;
  ///   -1 for none
  /// @param syncLatencyNanos the fastest sync since the last sample; -1 for none
  record Sample(
      long pendingNanos, long pendingSyncNanos, long latencyNanos, long syncLatencyNanos) {}

  /// Starts a new period. For one periodic caller.
  Sample sample();

  /// The total time that the calling thread has waited for a CPU; 0 if unknown. Too expensive for
  /// every call.
  default long cpuWaitNanos() {
    return 0;
  }

  default boolean isBlocked() {
    return false;
  }

  /// Whether it is blocked, or the latest writes were too slow for a connection loop.
  default boolean isSlow() {
    return false;
  }

  /// False on a connection loop.
  default boolean mayWait() {
    return true;
  }

  /// Makes the calling loop's reads throw [NotCachedException] instead of waiting for the device.
  default void requireCachedReads(boolean required) {}

  /// Runs a task, and waits for it until `detach` is true.
  ///
  /// @return false if the task continues on the executor
  default boolean runOrDetach(Executor executor, Runnable task, BooleanSupplier detach) {
    task.run();
    return true;
  }

  /// Acquires a lock that other threads hold during calls on this path. The wait follows the rules
  /// for a call.
  default void lock(Lock lock, Path path) throws IOException {
    lock.lock();
  }

  /// The user of the directory.
  interface Owner {
    /// The lock that the calling thread holds for the files of this subdirectory, or null.
    default @Nullable Guard heldGuard(String folder) {
      return null;
    }

    /// A deferred call has failed, although its caller saw it succeed.
    default void onDeferredFailure(IOException cause) {}
  }

  /// A lock that loops need, for the duration of one call. The methods run under that lock.
  interface Guard {
    Object monitor();

    /// Whether readers may take the lock from the start of the call.
    boolean admitsReaders();

    /// The lock is about to be released in the middle of a step.
    void onSuspend();

    /// The suspended call has exceeded the timeout.
    void onStall();

    void onResume();
  }

  /// A read would have waited for the device.
  final class NotCachedException extends ShortageException {
    private static final long serialVersionUID = 1L;
    private final transient Consumer<Runnable> loader;

    public NotCachedException(Consumer<Runnable> loader) {
      super("The range is not in the page cache", null);
      this.loader = loader;
    }

    /// Loads the range and runs `then`, both on another thread. The file must still be open.
    public void load(Runnable then) {
      loader.accept(then);
    }
  }
}

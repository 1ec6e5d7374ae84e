package io.millrace.log.writeback;

import io.millrace.runtime.Disk;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A change to a log's files that is prepared under the log's guard, and executed without it.
///
/// ```
///  PREPARED --run--> RUNNING --> WRITTEN or FAILED
///  PREPARED --settle, complete--> CANCELLED
/// ```
///
/// The owner of a file calls [#settle] before it changes that file itself. So a late write never
/// undoes a truncation, and never creates a deleted file again.
public final class DeferredWrite {

  public enum State {
    PREPARED,
    RUNNING,
    WRITTEN,
    FAILED,
    CANCELLED
  }

  /// Uses no state that needs the guard.
  @FunctionalInterface
  public interface Action {
    void run() throws IOException;
  }

  private final Disk disk;
  private final Path path;
  private final Action action;
  private final AtomicReference<State> state = new AtomicReference<>(State.PREPARED);
  private final ReentrantLock running = new ReentrantLock();

  /// Null once it has been called.
  private @Nullable Consumer<State> onEnd;

  /// @param path the file, or its folder
  /// @param onEnd gets the final state, once and under the guard
  public DeferredWrite(Disk disk, Path path, Action action, Consumer<State> onEnd) {
    this.disk = disk;
    this.path = path;
    this.action = action;
    this.onEnd = onEnd;
  }

  /// Executes the action, at most once. Needs no guard. A full disk is no error.
  ///
  /// @return whether the change is made
  public boolean run() throws IOException {
    running.lock();
    try {
      if (state.compareAndSet(State.PREPARED, State.RUNNING)) {
        action.run();
        state.set(State.WRITTEN);
      }
      return state.get() == State.WRITTEN;
    } catch (ShortageException _) {
      return false;
    } finally {
      state.compareAndSet(State.RUNNING, State.FAILED);
      running.unlock();
    }
  }

  /// Whether the action may still start or is running.
  public boolean isPending() {
    State now = state.get();
    return now == State.PREPARED || now == State.RUNNING;
  }

  /// Cancels the action, or waits for its end as for a disk call. Under the guard.
  public void settle() throws IOException {
    state.compareAndSet(State.PREPARED, State.CANCELLED);
    if (state.get() == State.RUNNING) {
      disk.acquire(running, path);
      running.unlock();
    }
    complete();
  }

  /// As [#settle], for a flush: no other one of this log is writing.
  public void complete() {
    state.compareAndSet(State.PREPARED, State.CANCELLED);
    Invariant.check(!isPending(), "two flushes of one log write at the same time");
    Consumer<State> owner = onEnd;
    onEnd = null;
    if (owner != null) {
      owner.accept(state.get());
    }
  }
}

package io.millrace.tiering.host;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Timer;
import io.millrace.tiering.store.Completion;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A loop of tiered storage, on which the outcomes of calls arrive. It runs nothing once it is
/// closed.
public final class TierLane implements Executor {

  private final EventLoop loop;
  private volatile boolean closed;

  /// Work that blocks on the local disk.
  @FunctionalInterface
  public interface Job<T> {
    T run() throws IOException;
  }

  public TierLane(EventLoop loop) {
    this.loop = loop;
  }

  @Override
  public void execute(Runnable step) {
    if (!closed) {
      loop.execute(() -> run(step));
    }
  }

  public Timer after(long delayMs, Runnable step) {
    return loop.schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), () -> run(step));
  }

  private void run(Runnable step) {
    if (!closed) {
      step.run();
    }
  }

  /// Runs a job here, and tells its outcome.
  public <T> void submit(Job<T> job, Completion<T> then) {
    execute(() -> {
      try {
        then.onDone(job.run());
      } catch (IOException e) {
        then.onFailed(e);
      }
    });
  }

  /// A completion that goes on here.
  public <T> Completion<T> then(Consumer<T> onDone, Consumer<IOException> onFailed) {
    return Completion.of(
        result -> execute(() -> onDone.accept(result)),
        failure -> execute(() -> onFailed.accept(failure)));
  }

  public void close() {
    closed = true;
  }
}

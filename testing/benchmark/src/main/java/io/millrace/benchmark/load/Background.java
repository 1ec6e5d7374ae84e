package io.millrace.benchmark.load;

import java.io.IOException;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;

/// A task on a thread of its own. Closing stops it, waits for it, and throws its failure.
public final class Background implements AutoCloseable {
  private final String name;
  private final FutureTask<Boolean> result;
  private volatile boolean isStopped;

  @FunctionalInterface
  public interface Task {
    void run(BooleanSupplier isStopped) throws IOException;
  }

  public Background(String name, Task task) {
    this.name = name;
    result =
        new FutureTask<>(() -> {
          task.run(() -> isStopped);
          return true;
        });
    Thread.ofPlatform().daemon().name(name).start(result);
  }

  /// Throws its failure, if it has one already.
  public void check() {
    if (result.isDone()) {
      close();
    }
  }

  public void stop() {
    isStopped = true;
  }

  @Override
  public void close() {
    stop();
    Waits.await(result, name + " failed");
  }
}

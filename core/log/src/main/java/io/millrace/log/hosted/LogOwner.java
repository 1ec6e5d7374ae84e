package io.millrace.log.hosted;

import io.millrace.log.PartitionLog;
import io.millrace.log.Trashable;
import io.millrace.runtime.DiskMonitor;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Whoever holds the guard of a log (a partition). The background duties of
/// [io.millrace.directories.LogDirectories] reach the log through it.
public interface LogOwner {

  /// Runs one short step under the log's guard, on the calling thread.
  void guarded(LogStep step) throws IOException;

  /// As [#guarded], for a step with a result. Null if the owner has not run it.
  default <T> @Nullable T compute(LogFunction<T> step) throws IOException {
    var result = new AtomicReference<T>();
    guarded(log -> {
      if (step.apply(log) instanceof T value) {
        result.setPlain(value);
      }
    });
    return result.getPlain();
  }

  /// As [#compute]. False if the owner has not run the step.
  default boolean test(LogFunction<Boolean> step) throws IOException {
    return Boolean.TRUE.equals(compute(step));
  }

  default void guardedForTrash(Trashable.Step step) throws IOException {
    guarded(log -> step.run(log.trashable()));
  }

  /// Bounds what retention may take and what `replication-offset-checkpoint` says. Any thread.
  long highWatermark();

  /// Retention deletes only below this offset. Under the guard.
  default long retentionLimit() {
    return highWatermark();
  }

  /// Runs a step that moves [PartitionLog#durableEnd], as [#guarded] does. Then the calling thread
  /// ends the waits for that.
  default void makeDurable(LogStep step) throws IOException {
    guarded(step);
  }

  /// The guard, if the calling thread holds it and can release it during a disk call.
  default DiskMonitor.@Nullable Guard heldGuard() {
    return null;
  }

  /// A step under the guard, with a result.
  @FunctionalInterface
  interface LogFunction<T> {
    @Nullable T apply(PartitionLog log) throws IOException;
  }

  /// A step under the guard.
  @FunctionalInterface
  interface LogStep {
    void run(PartitionLog log) throws IOException;
  }
}

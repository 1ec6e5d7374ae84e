package io.millrace.log.hosted;

import io.millrace.log.Trashable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A log that background work goes through, with whoever holds its guard.
public record OwnedLog(HostedLog hosted, LogOwner owner) {

  /// Runs a step under the guard; not when the replica has moved to another directory, and has
  /// another log.
  ///
  /// @return whether it ran
  public boolean guarded(LogOwner.LogStep step) throws IOException {
    return test(log -> {
      step.run(log);
      return true;
    });
  }

  /// As [#guarded], for a step with a result. Null if it has not run.
  public <T> @Nullable T compute(LogOwner.LogFunction<T> step) throws IOException {
    return owner.compute(log -> log == hosted.log() ? step.apply(log) : null);
  }

  /// As [#compute]. False if the step has not run.
  public boolean test(LogOwner.LogFunction<Boolean> step) throws IOException {
    return Boolean.TRUE.equals(compute(step));
  }

  public boolean guardedForTrash(Trashable.Step step) throws IOException {
    return guarded(log -> step.run(log.trashable()));
  }
}

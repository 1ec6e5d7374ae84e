package io.millrace.log.hosted;

import io.millrace.log.Trashable;
import java.io.IOException;

/// A log that background work goes through, with whoever holds its guard.
public record OwnedLog(HostedLog hosted, LogOwner owner) {

  /// Runs a step under the guard; not when the replica has moved to another directory, and has
  /// another log.
  ///
  /// @return whether it ran
  public boolean guarded(LogOwner.LogStep step) throws IOException {
    boolean[] ran = new boolean[1];
    owner.guarded(log -> {
      if (log == hosted.log()) {
        ran[0] = true;
        step.run(log);
      }
    });
    return ran[0];
  }

  public boolean guardedForTrash(Trashable.Step step) throws IOException {
    return guarded(log -> step.run(log.trashable()));
  }
}

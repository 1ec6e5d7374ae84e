package io.millrace.log.writeback;

import io.millrace.runtime.DiskFile;
import org.jspecify.annotations.Nullable;

/// One log's part in the [Backlog] of its directory: reports appends, and says how long their
/// writer should wait. Used under the log's guard.
public final class LogPace {

  /// Null for a log outside of `log.dirs`, and for a copy that is on its way between two of them.
  private @Nullable Backlog backlog;

  /// Appended since the last report or flush.
  private long unreportedBytes;

  /// When the appends so far would be done at the [Brake]'s rate, where [#waitNanos] is not 0.
  private long dueNanos;

  private long waitNanos;

  public void join(Backlog ofDirectory) {
    backlog = ofDirectory;
  }

  /// @param end of the file, behind the append
  public void onAppend(DiskFile file, int end, int bytes) {
    Backlog shared = backlog;
    if (shared == null) {
      return;
    }
    unreportedBytes += bytes;
    if (unreportedBytes >= shared.reportedBytes()) {
      shared.add(file, Math.max(0, end - unreportedBytes), end);
      unreportedBytes = 0;
    }
    Brake brake = shared.brake();
    if (brake == null) {
      waitNanos = 0;
      return;
    }
    long now = shared.nanos();
    long owed = waitNanos == 0 ? 0 : Math.max(0, dueNanos - now);
    waitNanos = Math.min(brake.longestWaitNanos(), owed + (long) (bytes * brake.nanosPerByte()));
    dueNanos = now + waitNanos;
  }

  public void onFlushed() {
    unreportedBytes = 0;
  }

  /// How long the writer of the last append should send nothing more; 0 while the device keeps up.
  public long waitNanos() {
    return waitNanos;
  }
}

package io.millrace.trash;

import io.millrace.log.Trashable;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.segment.CorruptIndexException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Decides whether a topic's established retention explains a raised log start offset. Followers
/// and mirrors have no other way to tell it from a trim.
final class RoutineRetention {
  /// The limits are relaxed by one part in so many, because replicas lag and clocks differ.
  private static final int TOLERANCE = 100;

  private RoutineRetention() {}

  /// Under the log's guard. Unreadable records count as not expired.
  ///
  /// @param remote null unless the log has remote records
  static boolean explains(
      LogConfig established, Trashable log, long formerStart, RemoteTrash.@Nullable Split remote)
      throws IOException {
    if (!established.delete()) {
      return false;
    }
    long start = log.view().logStartOffset();
    try {
      long bytes = log.bytesFrom(start) + (remote == null ? 0 : remote.bytesFrom());
      long newestMs =
          Math.max(
              log.newestTimestamp(formerStart, start),
              remote == null ? -1 : remote.newestBelowMs());
      return reaches(bytes, established.retentionBytes())
          || reaches(log.view().nowMs() - newestMs, established.retentionMs());
    } catch (CorruptIndexException | DamagedBatchException _) {
      return false;
    }
  }

  private static boolean reaches(long value, long limit) {
    return limit >= 0 && value >= limit - limit / TOLERANCE;
  }
}

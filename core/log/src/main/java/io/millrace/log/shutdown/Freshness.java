package io.millrace.log.shutdown;

import io.millrace.log.format.LogFiles;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;

/// What a start knows about whether a log has the latest records of its replica. A marker file in
/// the log's folder carries a doubt over further restarts.
public enum Freshness {
  /// It was closed cleanly, and the controller checks the epoch of that shutdown.
  CURRENT,
  /// It was not closed. Its files cannot be told from an older snapshot of the disk.
  UNCONFIRMED,
  /// It was restored from a copy, or is shorter than it was.
  STALE;

  private final String marker = LogFiles.noteName(name().toLowerCase(Locale.ROOT));

  /// @param names of the files in the log's folder
  public static Freshness markedBy(Set<String> names) {
    if (names.contains(STALE.marker)) {
      return STALE;
    }
    return names.contains(UNCONFIRMED.marker) ? UNCONFIRMED : CURRENT;
  }

  /// Durable with the next sync of the folder.
  public void mark(Disk disk, Path folder) throws IOException {
    if (this == CURRENT) {
      disk.delete(folder.resolve(UNCONFIRMED.marker));
      disk.delete(folder.resolve(STALE.marker));
    } else {
      disk.overwrite(folder.resolve(marker), name().getBytes(StandardCharsets.UTF_8));
    }
  }
}

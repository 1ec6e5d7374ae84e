package io.millrace.directories;

import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.LogOwner;
import io.millrace.runtime.DiskMonitor;
import java.io.IOException;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Connects a directory's [DiskMonitor] to the guards of its logs.
record DirectoryOwner(LogDirectories logs, LogDirectory directory) implements DiskMonitor.Owner {
  @Override
  public DiskMonitor.@Nullable Guard heldGuard(String folder) {
    TopicPartition current = DirectoryLoad.partitionOf(folder);
    if (current != null) {
      return guardOf(logs.entry(current));
    }
    // Steps also use copies and trash items, whose names may abbreviate the topic.
    if (folder.length() == FutureLogs.MAX_NAME) {
      return logs.entriesIn(directory).stream()
          .map(DirectoryOwner::guardOf)
          .filter(Objects::nonNull)
          .findFirst()
          .orElseGet(() -> markedGuard(folder));
    }
    return markedGuard(folder);
  }

  /// For a [DirectoryLoad#markedName].
  private DiskMonitor.@Nullable Guard markedGuard(String folder) {
    String unmarked = folder.substring(0, Math.max(0, folder.lastIndexOf('.')));
    return DirectoryLoad.partitionOf(unmarked) instanceof TopicPartition partition
        ? guardOf(logs.entry(partition))
        : null;
  }

  private static DiskMonitor.@Nullable Guard guardOf(@Nullable LogEntry entry) {
    return entry != null && entry.owner instanceof LogOwner owner ? owner.heldGuard() : null;
  }

  @Override
  public void onDeferredFailure(IOException cause) {
    logs.fail(directory, cause);
  }
}

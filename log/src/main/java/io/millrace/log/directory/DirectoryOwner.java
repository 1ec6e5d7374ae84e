package io.millrace.log.directory;

import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.LogOwner;
import io.millrace.runtime.DiskMonitor;
import java.io.IOException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Connects a directory's [DiskMonitor] to the guards of its logs.
record DirectoryOwner(LogDirectories logs, LogDirectory directory) implements DiskMonitor.Owner {
  @Override
  public DiskMonitor.@Nullable Guard heldGuard(String folder) {
    TopicPartition current = DirectoryLoad.partitionOf(folder);
    TopicPartition partition = current != null ? current : FutureLogs.partitionOf(folder);
    LogEntry entry = partition == null ? null : logs.entry(partition);
    return entry != null && entry.owner instanceof LogOwner owner ? owner.heldGuard() : null;
  }

  @Override
  public void onDeferredFailure(IOException cause) {
    logs.fail(directory, cause);
  }
}

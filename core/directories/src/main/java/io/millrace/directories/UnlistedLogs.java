package io.millrace.directories;

import io.millrace.log.format.LogFiles;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/// The `-stray` folders with records that restored metadata does not assign to this broker. Unlike
/// the folders of deleted topics, they are reported until an operator removes them. Thread-safe.
public final class UnlistedLogs {
  /// Contains the partition's name, which the folder's name may abbreviate.
  private static final String MARKER = "unlisted-partition";

  private final Disk disk;
  private final Map<Path, TopicPartition> folders = new TreeMap<>();

  UnlistedLogs(Disk disk) {
    this.disk = disk;
  }

  /// Marks a folder before it is renamed, unless it never had records. Blocks.
  void mark(Path folder, TopicPartition partition) throws IOException {
    for (String name : disk.list(folder)) {
      if (LogFiles.is(name, LogFiles.LOG)
          && (LogFiles.offsetOf(name) > 0 || disk.size(folder.resolve(name)) > 0)) {
        disk.replace(folder.resolve(MARKER), Utils.utf8(partition.toString()));
        return;
      }
    }
  }

  /// Examines a `-stray` folder. Blocks.
  void load(Path folder) throws IOException {
    Path marker = folder.resolve(MARKER);
    if (disk.exists(marker)
        && DirectoryLoad.partitionOf(Utils.utf8(disk.read(marker)))
            instanceof TopicPartition partition) {
      synchronized (this) {
        folders.put(folder, partition);
      }
    }
  }

  synchronized boolean contains(Path folder) {
    return folders.containsKey(folder);
  }

  /// Those that still exist.
  public synchronized Map<Path, TopicPartition> list() {
    Map<Path, TopicPartition> existing = new TreeMap<>(folders);
    existing.keySet().removeIf(folder -> !disk.exists(folder));
    return existing;
  }
}

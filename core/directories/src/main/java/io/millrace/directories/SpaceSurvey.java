package io.millrace.directories;

import io.millrace.log.budget.UnusedSpace;
import io.millrace.log.budget.UnusedSpace.Kind;
import io.millrace.log.format.LogFiles;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/// Classifies everything in a log directory that is no open log. Blocks.
record SpaceSurvey(Disk disk, LogDirectories owner, LogDirectory directory) {

  /// @param items the folders of the trash
  List<UnusedSpace.Entry> run(Map<Path, UnusedSpace.Entry> items) throws IOException {
    var unused = new UnusedSpace();
    for (String name : disk.list(directory.path())) {
      Path path = directory.path().resolve(name);
      if (items.get(path) instanceof UnusedSpace.Entry item) {
        unused.add(item);
      } else if (!isOpen(name)) {
        TopicPartition partition = DirectoryLoad.partitionOfMarked(name);
        unused.add(
            new UnusedSpace.Entry(
                kindOf(path, name),
                partition == null ? null : partition.topic(),
                name,
                UnusedSpace.sizeOf(disk, path)));
      }
    }
    return unused.entries();
  }

  private boolean isOpen(String name) {
    return DirectoryLoad.partitionOf(name) instanceof TopicPartition partition
        && owner.log(partition) instanceof HostedLog hosted
        && hosted.directory() == directory;
  }

  private Kind kindOf(Path path, String name) {
    if (name.endsWith(FolderRemoval.DELETE_SUFFIX)) {
      return Kind.DELETED;
    } else if (name.endsWith(FutureLogs.SUFFIX)) {
      return Kind.FUTURE;
    } else if (owner.unlisted().contains(path)) {
      return Kind.UNLISTED;
    } else if (isOwn(name)) {
      return Kind.NODE;
    }
    return hasRecords(path) ? Kind.STRAY : Kind.FOREIGN;
  }

  private static boolean isOwn(String name) {
    return (name.startsWith(".millrace") && !isTopicFolder(name))
        || name.endsWith("checkpoint")
        || name.equals("meta.properties")
        || name.equals(Topic.CLUSTER_METADATA_TOPIC_PARTITION.toString())
        || name.equals(LogFiles.REMOTE_CACHE);
  }

  private static boolean isTopicFolder(String name) {
    return DirectoryLoad.partitionOf(name) != null || name.endsWith(FolderRemoval.STRAY_SUFFIX);
  }

  private boolean hasRecords(Path folder) {
    try {
      return disk.isDirectory(folder)
          && disk.list(folder).stream()
              .anyMatch(name ->
                  LogFiles.is(name, LogFiles.LOG)
                      && UnusedSpace.sizeOf(disk, folder.resolve(name)) > 0);
    } catch (IOException _) {
      return false;
    }
  }
}

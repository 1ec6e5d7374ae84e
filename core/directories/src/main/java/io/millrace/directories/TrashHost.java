package io.millrace.directories;

import io.millrace.log.budget.DirectorySpace;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// What the trash needs of the log directories.
public interface TrashHost {
  /// A new name for a `-stray` folder.
  Path newFolder(LogDirectory directory, TopicPartition partition);

  /// Renames a folder so that any start deletes it, and frees its space before it returns. Blocks.
  void deleteAtOnce(LogDirectory directory, Path folder, TopicPartition partition)
      throws IOException;

  /// As [#deleteAtOnce], but durably, and after a delay in which readers can finish. Blocks.
  void deleteLater(LogDirectory directory, Map<Path, TopicPartition> folders, long delayMs)
      throws IOException;

  void writeCheckpoints(LogDirectory directory) throws IOException;

  void fail(LogDirectory directory, IOException cause);

  /// Whether the folder belongs to an open log.
  boolean isOpen(Path folder);

  /// Deletes the files that only wait for `file.delete.delay.ms`. Blocks.
  ///
  /// @return whether there were any
  boolean deleteDelayed(LogDirectory directory) throws IOException;

  /// Overwrites the records in the directory's journal. Does not block.
  void eraseJournal(LogDirectory directory);

  /// Deletes a topic's files without waiting for `file.delete.delay.ms`. Does not block.
  void expedite(LogDirectory directory, String topic);

  List<LogDirectory> directories();

  DirectorySpace space(LogDirectory directory);

  Workers workers(LogDirectory directory);
}

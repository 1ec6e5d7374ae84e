package io.millrace.directories;

import io.millrace.log.budget.DirectorySpace;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// What the trash needs of [LogDirectories].
record TrashDuty(World world, LogDirectories owner, FolderRemoval removal) implements TrashHost {
  @Override
  public Path newFolder(LogDirectory directory, TopicPartition partition) {
    return directory
        .path()
        .resolve(
            DirectoryLoad.markedName(
                partition, world.entropy().uuid(), FolderRemoval.STRAY_SUFFIX));
  }

  @Override
  public void deleteAtOnce(LogDirectory directory, Path folder, TopicPartition partition)
      throws IOException {
    removal.removeAtOnce(directory, folder, partition);
  }

  @Override
  public void deleteLater(LogDirectory directory, Map<Path, TopicPartition> folders, long delayMs)
      throws IOException {
    removal.removeFolders(directory, folders, delayMs);
  }

  @Override
  public void writeCheckpoints(LogDirectory directory) throws IOException {
    owner.checkpoints(directory).write();
  }

  @Override
  public void fail(LogDirectory directory, IOException cause) {
    owner.fail(directory, cause);
  }

  @Override
  public boolean isOpen(Path folder) {
    return DirectoryLoad.partitionOf(String.valueOf(folder.getFileName()))
            instanceof TopicPartition partition
        && owner.log(partition) != null;
  }

  @Override
  public boolean deleteDelayed(LogDirectory directory) throws IOException {
    return removal.removeDelayed(directory);
  }

  @Override
  public void eraseJournal(LogDirectory directory) {
    owner.of(directory).journal.erase();
  }

  @Override
  public void expedite(LogDirectory directory, String topic) {
    removal.expedite(directory, topic);
  }

  @Override
  public List<LogDirectory> directories() {
    return owner.directories();
  }

  @Override
  public DirectorySpace space(LogDirectory directory) {
    return owner.of(directory).space();
  }

  @Override
  public Workers workers(LogDirectory directory) {
    return owner.workers(directory);
  }
}

package io.millrace.directories;

import io.millrace.log.PartitionLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.Disk;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Deletes logs of one directory, which share their syncs. Used once. Blocks.
///
/// ```
///  for each log: the trash writes its note into the folder
///     the folders are synced
///  for each log: the folder is renamed, into the trash or to `-delete`
///     the directory is synced
/// ```
///
/// No journal is replayed into a renamed folder, so its records must be durable first. Until then
/// the log is not gone, and the journal keeps them (J4). After a crash, the next start treats a
/// folder that still has its name as a missed deletion.
final class LogDeletion {
  private final Disk disk;
  private final LogDirectories owner;
  private final LogDirectory directory;
  private final FolderRemoval removal;

  /// The folders that the trash does not keep, by the delay of their removal.
  private final Map<Long, Map<Path, TopicPartition>> discarded = new TreeMap<>();

  private final Set<LogEntry> prepared = new HashSet<>();
  private boolean needsDirectorySync;
  private @Nullable ShortageException shortage;

  LogDeletion(Disk disk, LogDirectories owner, LogDirectory directory, FolderRemoval removal) {
    this.disk = disk;
    this.owner = owner;
    this.directory = directory;
    this.removal = removal;
  }

  void run(Map<LogEntry, DeletionReason> logs) throws IOException {
    var sync = new FolderSync(disk);
    for (var log : logs.entrySet()) {
      attempt(() -> log.getKey().maintain(() -> prepare(log.getKey(), log.getValue(), sync)));
    }
    attempt(sync::run);
    for (var log : logs.entrySet()) {
      attempt(() -> takeOut(log.getKey(), log.getValue()));
    }
    for (var folders : discarded.entrySet()) {
      attempt(() -> removal.removeFolders(directory, folders.getValue(), folders.getKey()));
    }
    if (needsDirectorySync && discarded.isEmpty()) {
      disk.syncDirectory(directory.path());
    }
    owner.inventory().onChange();
    Set<TopicPartition> partitions =
        logs.keySet().stream().map(it -> it.hosted.partition()).collect(Collectors.toSet());
    owner.checkpoints(directory).forget(partitions::contains);
    if (shortage != null) {
      throw shortage;
    }
  }

  /// After a shortage the directory stays online, so the other logs must still leave.
  private void attempt(LogDirectories.DiskStep step) throws IOException {
    try {
      step.run();
    } catch (ShortageException e) {
      shortage = e;
    }
  }

  private void prepare(LogEntry entry, DeletionReason reason, FolderSync sync) throws IOException {
    PartitionLog log = entry.hosted.log();
    log.removal().listener().beforeTruncation(0);
    if (reason instanceof DeletionReason.TopicDeleted deleted
        && owner.trash().prepareDeleted(entry.hosted, deleted)
        && log.config().syncsBeforeAck()) {
      sync.add(log.dir());
    }
    prepared.add(entry);
  }

  private void takeOut(LogEntry entry, DeletionReason reason) throws IOException {
    if (owner.table().remove(entry.hosted.partition()) == null) {
      return;
    }
    PartitionLog log = entry.hosted.log();
    synchronized (entry.upkeep) {
      entry.gone = true;
      log.abandon();
      if (!prepared.contains(entry)) {
        return; // The folder stays, and the next start finds a missed deletion.
      }
      boolean kept =
          switch (reason) {
            case DeletionReason.TopicDeleted _ -> {
              needsDirectorySync = true;
              yield owner.trash().keepDeleted(entry.hosted);
            }
            case DeletionReason.Reassigned moved ->
                owner
                    .trash()
                    .keepReassigned(
                        entry.hosted, ClosedLog.of(log, moved.uncommittedOffset()), moved);
          };
      if (!kept) {
        discarded
            .computeIfAbsent(log.config().fileDeleteDelayMs(), _ -> new LinkedHashMap<>())
            .put(log.dir(), entry.hosted.partition());
      }
    }
  }
}

package io.millrace.directories;

import io.millrace.log.format.LogFiles;
import io.millrace.log.journal.Journal;
import io.millrace.log.journal.JournalReplay;
import io.millrace.log.shutdown.BootNote;
import io.millrace.log.shutdown.CleanShutdown;
import io.millrace.log.shutdown.LastStop;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a start finds of a log directory as a whole, before it opens any log.
///
/// @param mayHaveFailed whether a sync may have failed in this run of the machine. The page cache
///   then shows bytes that the device lacks.
/// @param listedMs all folders that the inventory lists existed at this time
record DirectoryStart(
    LastStop lastStop, JournalReplay.State journal, boolean mayHaveFailed, long listedMs) {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.log.directory.DirectoryStart");

  /// Takes the marker of a clean stop away, and replays the journal. Blocks.
  static DirectoryStart begin(Disk disk, Path directory) throws IOException {
    LastStop lastStop = LastStop.of(disk, directory);
    long listedMs =
        Math.max(
            modifiedMs(disk, directory.resolve(InventoryFile.NAME)),
            modifiedMs(disk, directory.resolve(BootNote.NAME)));
    if (lastStop == LastStop.CLEAN) {
      CleanShutdown.unmark(disk, directory);
    }
    boolean mayHaveFailed =
        lastStop == LastStop.UNKNOWN && !BootNote.isOfEarlierBoot(disk, directory);
    JournalReplay.Result replayed = JournalReplay.replay(disk, directory, lastStop);
    if (!replayed.spans().isEmpty()) {
      LOG.info("{}: the journal was replayed into {} logs", directory, replayed.spans().size());
    }
    if (replayed.state() == JournalReplay.State.DAMAGED && lastStop == LastStop.UNKNOWN) {
      LOG.error(
          "{} is damaged: acknowledged records may be missing until they are fetched from"
              + " other replicas",
          directory.resolve(Journal.FILE));
      BootNote.remove(disk, directory);
    }
    return new DirectoryStart(lastStop, replayed.state(), mayHaveFailed, listedMs);
  }

  /// Whether a folder that the inventory lists was replaced by a copy. After a clean shutdown, the
  /// recovery point shows exactly whether a copy is outdated.
  boolean isReplaced(Disk disk, Path folder) throws IOException {
    Path file = folder.resolve(LogFiles.PARTITION_METADATA);
    return lastStop != LastStop.CLEAN && disk.exists(file) && disk.createdMs(file) > listedMs;
  }

  private static long modifiedMs(Disk disk, Path file) throws IOException {
    return disk.exists(file) ? disk.lastModifiedMs(file) : 0;
  }
}

package io.millrace.log;

import io.millrace.log.format.InconsistentTopicIdException;
import io.millrace.log.format.LogFiles;
import io.millrace.log.format.MalformedFileException;
import io.millrace.log.format.PartitionMetadata;
import io.millrace.log.shutdown.Freshness;
import io.millrace.log.shutdown.LastStop;
import io.millrace.runtime.Disk;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// A log's folder: its path, its topic id, its freshness marker, and which directory entries are
/// not durable yet. Used under the log's guard.
final class LogFolder {
  private final Disk disk;
  private Path path;
  private Uuid topicId = Uuid.ZERO_UUID;
  private Freshness freshness = Freshness.CURRENT;
  private Freshness markedFreshness = Freshness.CURRENT;
  private boolean dirty;
  private boolean blocksJournal;
  private boolean parentDirty;
  private boolean metadataUnsynced;

  /// A flush has cleared the flags above and has not completed, so the next one cannot rely on it.
  private boolean flushUnfinished;

  private boolean unchanged;
  private int entryChanges;

  LogFolder(Disk disk, Path path, LastStop lastStop) {
    this.disk = disk;
    this.path = path;
    this.dirty = lastStop != LastStop.CLEAN;
    this.parentDirty = dirty;
  }

  Path path() {
    return path;
  }

  Uuid topicId() {
    return topicId;
  }

  Freshness freshness() {
    return freshness;
  }

  void onMoved(Path to) {
    path = to;
  }

  void readTopicId(LogOpenState stored, boolean there, LogReports reports) throws IOException {
    if (stored.topicIdRead()) {
      topicId = stored.topicId();
      metadataUnsynced = stored.lastStop() != LastStop.CLEAN;
      return;
    }
    Uuid found;
    try {
      found = there ? PartitionMetadata.read(disk, path) : Uuid.ZERO_UUID;
    } catch (MalformedFileException e) {
      reports.rebuilt(path.resolve(LogFiles.PARTITION_METADATA), String.valueOf(e.getMessage()));
      found = Uuid.ZERO_UUID;
    }
    Uuid expected = stored.topicId();
    if (found.equals(Uuid.ZERO_UUID) && !expected.equals(Uuid.ZERO_UUID)) {
      PartitionMetadata.write(disk, path, expected);
      metadataUnsynced = true;
      dirty = true;
      found = expected;
    } else if (!expected.equals(Uuid.ZERO_UUID) && !expected.equals(found)) {
      throw new InconsistentTopicIdException(path, expected, found);
    }
    topicId = found;
    metadataUnsynced |= stored.lastStop() != LastStop.CLEAN && !found.equals(Uuid.ZERO_UUID);
  }

  void readFreshness(Set<String> names) {
    markedFreshness = Freshness.markedBy(names);
    freshness = markedFreshness;
  }

  /// Another replica must confirm that the log is current. This is not stored.
  void requireConfirmation() {
    if (freshness == Freshness.CURRENT) {
      freshness = Freshness.UNCONFIRMED;
    }
  }

  void markFreshness(Freshness next, boolean store) throws IOException {
    freshness = next;
    if (store && next != markedFreshness) {
      markedFreshness = next;
      onEntriesChanged();
      try {
        next.mark(disk, path);
      } catch (ShortageException _) {
        // The log must open on a full disk too.
      }
    }
  }

  /// @param clean whether the files needed no recovery
  void onRecovered(boolean clean) {
    unchanged = clean && !dirty;
  }

  /// Whether the files are as a clean shutdown left them.
  boolean isUnchanged() {
    return unchanged;
  }

  void onContentChanged() {
    unchanged = false;
  }

  /// A file was created, renamed or deleted.
  void onEntriesChanged() {
    onRecoverableChange();
    blocksJournal = true;
  }

  /// The same for a change that a start repeats if it is lost, so that no acknowledgement waits for
  /// it: a new last segment, or a new manifest.
  void onRecoverableChange() {
    dirty = true;
    unchanged = false;
    entryChanges++;
  }

  /// Counts the changes of entries.
  int entryChanges() {
    return entryChanges;
  }

  /// @param syncedChanges [#entryChanges] before the sync of the volume began
  void onVolumeSynced(int syncedChanges) {
    metadataUnsynced = false;
    parentDirty = false;
    dirty &= entryChanges != syncedChanges;
    blocksJournal &= dirty;
  }

  /// Whether acknowledgements need a sync of the folder, and none has begun.
  boolean blocksJournal() {
    return blocksJournal;
  }

  /// Whether the folder's own entry needs a sync, and none has begun.
  boolean isParentDirty() {
    return parentDirty;
  }

  boolean needsSync() {
    return dirty || flushUnfinished;
  }

  boolean needsParentSync() {
    return parentDirty || flushUnfinished;
  }

  void onParentSynced() {
    parentDirty = false;
  }

  /// @param unsynced gets `partition.metadata` if the flush must sync it
  void beginFlush(List<Path> unsynced) {
    if (metadataUnsynced) {
      unsynced.add(path.resolve(LogFiles.PARTITION_METADATA));
    }
    metadataUnsynced = false;
    dirty = false;
    blocksJournal = false;
    parentDirty = false;
    flushUnfinished = true;
  }

  void onFlush() {
    flushUnfinished = false;
  }
}

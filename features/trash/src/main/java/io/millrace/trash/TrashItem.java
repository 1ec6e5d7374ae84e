package io.millrace.trash;

import io.millrace.directories.FolderSync;
import io.millrace.log.format.LogFiles;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.runtime.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// One folder of the trash. A lock guards changes of the folder; any thread may read.
public final class TrashItem {
  private static final int MAX_NOTE_BYTES = 64 << 10;

  /// Changes the folder, and returns its next note.
  @FunctionalInterface
  interface Update {
    TrashNote apply(TrashNote note) throws IOException;
  }

  private final Disk disk;
  private final LogDirectory directory;
  private final Path folder;
  private final Runnable onChange;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile TrashNote note;
  private volatile long bytes;
  private volatile boolean removed;
  private volatile boolean evicted;
  private volatile boolean verified;
  private volatile boolean missedUpdate;
  private volatile long intactBelow = Long.MAX_VALUE;

  /// Counts the changes of the folder. The first one is its creation.
  private final AtomicLong changes = new AtomicLong(1);

  /// The changes that a completed sync has covered.
  private final AtomicLong syncedChanges = new AtomicLong();

  TrashItem(Disk disk, LogDirectory directory, Path folder, TrashNote note, Runnable onChange) {
    this.onChange = onChange;
    this.disk = disk;
    this.directory = directory;
    this.folder = folder;
    this.note = note;
  }

  public LogDirectory directory() {
    return directory;
  }

  public Path folder() {
    return folder;
  }

  @Override
  public String toString() {
    return name();
  }

  /// Unique in the cluster.
  public String name() {
    return String.valueOf(folder.getFileName());
  }

  public TrashNote note() {
    return note;
  }

  /// The note, limited to the records that the files still have. A loss is never written to the
  /// note: it may be misjudged, or an operator may put the file back. Blocks.
  public TrashNote verifiedNote() throws IOException {
    TrashNote current = note;
    try {
      if (current.cause().isWholeLog()) {
        current = LostSegments.check(disk, folder, current);
      } else if (current.cause().isHead()) {
        current = LostSegments.checkHead(disk, folder, current);
      }
    } catch (NoSuchFileException _) {
      // The item was removed meanwhile, which a restore detects.
    }
    long end = intactBelow;
    return end < current.extent().end() ? current.shortenedTo(end) : current;
  }

  /// A restore has found no intact records from this offset on. It applies until a restart.
  void onIntactBelow(long offset) {
    intactBelow = Math.min(intactBelow, offset);
  }

  /// The size of its segments at the last sync.
  public long bytes() {
    return bytes;
  }

  /// Whether this process has recovered and synced all its files.
  boolean isVerified() {
    return verified;
  }

  void markVerified() {
    verified = true;
  }

  boolean isRemoved() {
    return removed;
  }

  boolean isEvicted() {
    return evicted;
  }

  /// Whether its folder was missing at an update.
  boolean hasMissedUpdate() {
    return missedUpdate;
  }

  void markEvicted() {
    TrashInvariants.checkEviction(note);
    evicted = true;
  }

  /// An operator may remove the folder by hand.
  boolean exists() {
    return !removed && disk.exists(folder);
  }

  /// The caller may hold a log's guard, which is released if the lock's holder hangs in a disk
  /// call.
  Closeable lock() throws IOException {
    directory.monitor().lock(lock, folder);
    return lock::unlock;
  }

  boolean isLockedByAnother() {
    return lock.isLocked() && !lock.isHeldByCurrentThread();
  }

  /// The time of its oldest removal, or the lowest value while it needs a sync.
  long maintenanceMs() {
    return syncedChanges.get() < changes.get()
        ? Long.MIN_VALUE
        : note.cause().isPinned() ? Long.MAX_VALUE : note.removals().firstKey();
  }

  boolean hasSegments() throws IOException {
    try (var _ = lock()) {
      return exists()
          && disk.list(folder).stream().anyMatch(name -> LogFiles.is(name, LogFiles.LOG));
    }
  }

  /// @return false if it was removed already
  boolean markRemoved() throws IOException {
    try (var _ = lock()) {
      boolean first = !removed;
      removed = true;
      return first;
    }
  }

  /// Does nothing if the item is gone.
  void update(Update update) throws IOException {
    try (var _ = lock()) {
      if (exists()) {
        TrashNote next = update.apply(note);
        TrashInvariants.checkUpdate(note, next);
        NoteFile.append(disk, folder.resolve(TrashNote.FILE), next.fields());
        note = next;
        changes.incrementAndGet();
        onChange.run();
      } else {
        missedUpdate = true;
      }
    }
  }

  /// Drops the records that were removed before this time.
  void expireBefore(long timeMs) throws IOException {
    try (var _ = lock()) {
      if (note.since(timeMs).equals(note) || !exists()) {
        return;
      }
      update(current -> current.since(timeMs));
      List<String> names = disk.list(folder);
      long first = baseOffsetOf(names, note.extent().start());
      for (String name : names) {
        if (LogFiles.offsetOf(name) >= 0 && LogFiles.offsetOf(name) < first) {
          disk.delete(folder.resolve(name));
        }
      }
    }
  }

  /// Makes all earlier changes durable, also those that another thread is still syncing. Blocks,
  /// mostly without the lock.
  void sync() throws IOException {
    sync(List.of(this));
  }

  /// The same for items of one directory, which share their syncs.
  static void sync(List<TrashItem> items) throws IOException {
    Map<TrashItem, Long> covered = new LinkedHashMap<>();
    for (TrashItem item : items) {
      long changes = item.changes.get();
      if (!item.removed && item.syncedChanges.get() < changes) {
        covered.put(item, changes);
      }
    }
    if (covered.isEmpty()) {
      return;
    }
    var sync = new FolderSync(items.getFirst().disk);
    try {
      for (TrashItem item : List.copyOf(covered.keySet())) {
        if (!item.addTo(sync)) {
          covered.remove(item);
        }
      }
      sync.addEntries(items.getFirst().directory.path());
      sync.run();
      covered.forEach((item, changes) -> item.syncedChanges.accumulateAndGet(changes, Math::max));
    } finally {
      items.getFirst().onChange.run();
    }
  }

  /// @return false if the folder is gone
  private boolean addTo(FolderSync sync) throws IOException {
    try {
      shortenNote();
      bytes = sync.add(folder);
      return true;
    } catch (IOException e) {
      if (exists() && !(e instanceof NoSuchFileException)) {
        throw e;
      }
      return false;
    }
  }

  private void shortenNote() throws IOException {
    try (var _ = lock()) {
      Path file = folder.resolve(TrashNote.FILE);
      if (SegmentFiles.size(disk, file) > MAX_NOTE_BYTES) {
        disk.replace(file, NoteFile.content(List.of(note.fields())));
      }
    }
  }

  static void syncFolder(Disk disk, Path folder) throws IOException {
    var sync = new FolderSync(disk);
    sync.add(folder);
    sync.run();
  }

  /// The base offset of the segment that holds `offset`, given a folder's file names; 0 if none
  /// does.
  static long baseOffsetOf(List<String> names, long offset) {
    return names.stream()
        .filter(name -> LogFiles.is(name, LogFiles.LOG))
        .mapToLong(LogFiles::offsetOf)
        .filter(base -> base <= offset)
        .max()
        .orElse(0);
  }
}

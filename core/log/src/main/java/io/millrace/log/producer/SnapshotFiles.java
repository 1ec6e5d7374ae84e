package io.millrace.log.producer;

import io.millrace.log.format.LogFiles;
import io.millrace.log.writeback.DeferredWrite;
import io.millrace.log.writeback.DeferredWrite.State;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/// The producer snapshots in a partition's folder: which there are, writing and deleting them.
///
/// A snapshot is written without waiting for the device; [#unsynced] tells which ones a flush has
/// to sync. One that a crash leaves damaged fails its checksum and is not used. [#pending] has
/// those that the next flush writes or deletes.
public final class SnapshotFiles {
  /// The content of a spare that only records an expiry.
  private static final byte[] EXPIRED = "EXPIRED".getBytes(StandardCharsets.UTF_8);

  private final Disk disk;
  private final NavigableSet<Long> offsets = new TreeSet<>();
  private final NavigableSet<Long> unsynced = new TreeSet<>();
  private final NavigableSet<Long> spares = new TreeSet<>();
  private final NavigableSet<Long> unsyncedSpares = new TreeSet<>();
  private final PendingSnapshots pending;
  private Path dir;

  /// Counts the writes of snapshots and spares, including those that are only prepared.
  private int writes;

  /// @param beginsSegment whether an offset is the base offset of a segment
  public SnapshotFiles(Disk disk, Path dir, LongPredicate beginsSegment) {
    this.disk = disk;
    this.dir = dir;
    this.pending = new PendingSnapshots(this, beginsSegment);
  }

  public PendingSnapshots pending() {
    return pending;
  }

  /// Takes note of a file found at start.
  ///
  /// @param mayBeUnsynced whether the next flush has to make it durable
  public void found(long offset, boolean mayBeUnsynced) {
    offsets.add(offset);
    if (mayBeUnsynced) {
      unsynced.add(offset);
    }
  }

  public void foundSpare(long offset, boolean mayBeUnsynced) {
    spares.add(offset);
    if (mayBeUnsynced) {
      unsyncedSpares.add(offset);
    }
  }

  public boolean hasUnsyncedSpare() {
    return !unsyncedSpares.isEmpty();
  }

  /// Writes the spare of a snapshot anew where a power failure, a full disk or corruption has left
  /// none.
  public void renewSpare(long offset) throws IOException {
    boolean sound =
        spares.contains(offset)
            && ProducerSnapshot.holdsChecksum(
                disk.read(LogFiles.file(dir, offset, LogFiles.SPARE_SNAPSHOT)));
    if (!sound && has(offset)) {
      try {
        keepSpare(offset);
      } catch (ShortageException e) {
        spares.remove(offset);
      }
    }
  }

  /// Records in a spare that an untiered log has deleted all records below `offset`.
  public void markExpired(long offset) throws IOException {
    if (!has(offset)) {
      return; // A spare is only deleted with its snapshot.
    }
    Path spare = LogFiles.file(dir, offset, LogFiles.SPARE_SNAPSHOT);
    if (spares.contains(offset) && disk.exists(spare) && Arrays.equals(disk.read(spare), EXPIRED)) {
      return;
    }
    try {
      write(spare, EXPIRED);
      onSpareWritten(offset);
    } catch (ShortageException _) {
      spares.remove(offset);
    }
  }

  /// Whether the log in `dir` may have records at or above `startOffset` only in remote storage. A
  /// damaged spare counts as that of a tiered log. Needs no guard.
  public static boolean showsRemoteRecords(Disk disk, Path dir, long startOffset)
      throws IOException {
    for (String name : disk.list(dir)) {
      if (LogFiles.is(name, LogFiles.SPARE_SNAPSHOT)
          && LogFiles.offsetOf(name) > startOffset
          && !Arrays.equals(disk.read(dir.resolve(name)), EXPIRED)) {
        return true;
      }
    }
    return false;
  }

  /// -1 when there is none.
  public long latestSpare() {
    return spares.isEmpty() ? -1 : spares.last();
  }

  public boolean has(long offset) {
    return offsets.contains(offset);
  }

  /// In ascending order.
  public NavigableSet<Long> offsets() {
    return offsets;
  }

  /// -1 when there is none.
  public long latest() {
    return offsets.isEmpty() ? -1 : offsets.last();
  }

  public byte[] read(long offset) throws IOException {
    return read(disk, dir, offset);
  }

  /// A snapshot, or its spare where it is damaged. Needs no guard.
  public static byte[] read(Disk disk, Path dir, long offset) throws IOException {
    byte[] content = disk.read(LogFiles.file(dir, offset, LogFiles.SNAPSHOT));
    Path spare = LogFiles.file(dir, offset, LogFiles.SPARE_SNAPSHOT);
    return ProducerSnapshot.holdsChecksum(content) || !disk.exists(spare)
        ? content
        : disk.read(spare);
  }

  /// Copies a snapshot that cannot be made anew, since the batches before it leave the disk.
  ///
  /// @return false where it is damaged already
  /// @throws ShortageException when there is no spare
  public boolean keepSpare(long offset) throws IOException {
    byte[] content = read(offset);
    if (!ProducerSnapshot.holdsChecksum(content)) {
      return false;
    }
    write(LogFiles.file(dir, offset, LogFiles.SPARE_SNAPSHOT), content);
    onSpareWritten(offset);
    return true;
  }

  private void onSpareWritten(long offset) {
    spares.add(offset);
    unsyncedSpares.add(offset);
    writes++;
  }

  public boolean isSound(long offset) throws IOException {
    return ProducerSnapshot.holdsChecksum(read(offset));
  }

  DeferredWrite deferWrite(long offset, ProducerRows producers, Consumer<State> onEnd) {
    Path path = LogFiles.file(dir, offset, LogFiles.SNAPSHOT);
    unsynced.add(offset);
    writes++;
    return new DeferredWrite(
        disk, path, () -> write(path, ProducerSnapshot.write(producers)), onEnd);
  }

  DeferredWrite deferDeletion(List<Long> obsolete, Consumer<State> onEnd) {
    List<Path> paths = new ArrayList<>();
    for (long offset : obsolete) {
      paths.add(LogFiles.file(dir, offset, LogFiles.SNAPSHOT));
    }
    DeferredWrite.Action deletion =
        () -> {
          for (Path path : paths) {
            disk.delete(path);
          }
        };
    return new DeferredWrite(disk, dir, deletion, onEnd);
  }

  private void write(Path path, byte[] content) throws IOException {
    DiskFile file = disk.open(path);
    try {
      file.truncate(0);
      file.write(ByteBuffer.wrap(content), 0);
    } catch (ShortageException e) {
      disk.delete(path);
      throw e;
    } finally {
      file.release();
    }
  }

  public void deleteSpare(long offset) throws IOException {
    if (spares.remove(offset)) {
      unsyncedSpares.remove(offset);
      disk.delete(LogFiles.file(dir, offset, LogFiles.SPARE_SNAPSHOT));
    }
  }

  public void delete(long offset) throws IOException {
    pending.discard(offset, offset);
    deleteSpare(offset);
    if (offsets.remove(offset)) {
      unsynced.remove(offset);
      disk.delete(LogFiles.file(dir, offset, LogFiles.SNAPSHOT));
    }
  }

  /// Deletes those with offsets above `offset`.
  public void deleteAbove(long offset) throws IOException {
    pending.discard(offset + 1, Long.MAX_VALUE);
    while (!offsets.isEmpty() && offsets.last() > offset) {
      delete(offsets.last());
    }
  }

  /// Deletes those with offsets below `offset`.
  public void deleteBelow(long offset) throws IOException {
    pending.discard(Long.MIN_VALUE, offset - 1);
    while (!offsets.isEmpty() && offsets.first() < offset) {
      delete(offsets.first());
    }
    while (!spares.isEmpty() && spares.first() < offset) {
      delete(spares.first());
    }
  }

  /// Files written since the last call, for a sync; they count as synced from now on.
  public List<Path> takeUnsynced() {
    List<Path> files = new ArrayList<>(unsynced.size());
    for (long offset : unsynced) {
      files.add(LogFiles.file(dir, offset, LogFiles.SNAPSHOT));
    }
    for (long offset : unsyncedSpares) {
      files.add(LogFiles.file(dir, offset, LogFiles.SPARE_SNAPSHOT));
    }
    unsynced.clear();
    unsyncedSpares.clear();
    return files;
  }

  public int writes() {
    return writes;
  }

  /// @param writesBefore [#writes] before the sync began
  public void onVolumeSynced(int writesBefore) {
    if (writes == writesBefore) {
      unsynced.clear();
      unsyncedSpares.clear();
    }
  }

  public void moved(Path to) {
    dir = to;
  }
}

package io.millrace.log.journal;

import io.millrace.log.format.LogFiles;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Permits the journal to be replayed into one segment. Stored as two files beside that segment,
/// either of which is enough.
///
/// The files are durable before the first entry names the claim. They are deleted before the
/// segment is truncated or replaced, and they leave with a folder that is deleted or moved.
///
/// A log that Kafka has opened must never be replayed into, so both files have names that Kafka
/// removes at startup. Operators remove such files too, but no usual cleanup matches both:
///
/// - The marker is empty and ends with `.deleted`. Earlier releases write and read only this file.
/// - The backup is not empty. It is named like the transaction index of a segment whose base offset
///   no log reaches.
///
/// @param folder of the partition
/// @param segmentOffset base offset of the segment
/// @param id never used twice
public record Claim(Path folder, long segmentOffset, long id) {

  private static final String SUFFIX = ".journal" + LogFiles.DELETED;

  private static final long FIRST_BACKUP_OFFSET = 9_000_000_000_000_000_000L;
  private static final long BACKUP_ID_MASK = (1L << 57) - 1;

  /// Shorter than one index entry, so Kafka's tools read an empty index.
  private static final String BACKUP_CONTENT = "millrace journal claim\n";

  /// Whether a file in a partition's folder belongs to a claim.
  public static boolean isFile(String name) {
    return name.endsWith(SUFFIX)
        || (LogFiles.is(name, LogFiles.TRANSACTION_INDEX)
            && LogFiles.offsetOf(name) >= FIRST_BACKUP_OFFSET);
  }

  public static boolean same(@Nullable Claim one, @Nullable Claim other) {
    return one == null ? other == null : other != null && one.id == other.id;
  }

  private Path marker() {
    return LogFiles.file(folder, segmentOffset, "." + HexFormat.of().toHexDigits(id) + SUFFIX);
  }

  private Path backup() {
    return LogFiles.file(
        folder, FIRST_BACKUP_OFFSET + (id & BACKUP_ID_MASK), LogFiles.TRANSACTION_INDEX);
  }

  Path segment() {
    return LogFiles.file(folder, segmentOffset, LogFiles.LOG);
  }

  /// Whether the claim and its segment exist, given the names of all files in the folder.
  boolean isAmong(List<String> names) {
    List<Path> files = names.stream().map(folder::resolve).toList();
    return files.contains(segment()) && (files.contains(marker()) || files.contains(backup()));
  }

  /// Durable with the next sync of the folder. Blocks.
  ///
  /// @param sync false if the caller syncs the whole volume instead
  /// @return false on a full disk, where the log goes on without the journal (J8)
  public boolean create(Disk disk, boolean sync) throws IOException {
    try {
      disk.open(marker()).release();
      writeBackup(disk, sync);
      return true;
    } catch (ShortageException _) {
      delete(disk);
      return false;
    }
  }

  /// Synced, because a power failure could otherwise leave it empty.
  private void writeBackup(Disk disk, boolean sync) throws IOException {
    DiskFile file = disk.open(backup());
    try {
      file.write(ByteBuffer.wrap(BACKUP_CONTENT.getBytes(StandardCharsets.US_ASCII)), 0);
      if (sync) {
        file.sync();
      }
    } finally {
      file.release();
    }
  }

  /// Durable with the next sync of the folder.
  public void delete(Disk disk) throws IOException {
    disk.delete(backup());
    disk.delete(marker());
  }
}

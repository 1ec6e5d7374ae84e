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

/// Permits the journal to be replayed into one segment. Stored as two files in the log's folder,
/// either of which is enough. The entries name the segment, so a claim can be older than it.
///
/// The files are durable before the first entry names the claim. They are deleted before the
/// segment is truncated or replaced, and they leave with a folder that is deleted or moved.
///
/// A log that Kafka has opened must never be replayed into, so both files have names that Kafka
/// removes at startup. Operators remove such files too, but no usual cleanup matches both:
///
/// - The marker is empty and ends with `.deleted`.
/// - The backup is not empty. It is named like the transaction index of a segment whose base offset
///   no log reaches.
///
/// @param folder of the partition
/// @param id never used twice
public record Claim(Path folder, long id) {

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

  private Path marker() {
    return LogFiles.file(folder, 0, markerSuffix());
  }

  private String markerSuffix() {
    return "." + HexFormat.of().toHexDigits(id) + SUFFIX;
  }

  private Path backup() {
    return LogFiles.file(
        folder, FIRST_BACKUP_OFFSET + (id & BACKUP_ID_MASK), LogFiles.TRANSACTION_INDEX);
  }

  /// Whether the claim exists, given the names of all files in the folder. A stored marker may
  /// begin with any offset.
  boolean isAmong(List<String> names) {
    String suffix = markerSuffix();
    return names.contains(String.valueOf(backup().getFileName()))
        || names.stream().anyMatch(name -> name.endsWith(suffix));
  }

  /// Durable with the next sync of the folder. Blocks.
  ///
  /// @param sync false if the caller syncs the whole volume instead
  /// @return false on a full disk, where the log goes on without the journal (J8)
  boolean create(Disk disk, boolean sync) throws IOException {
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
  void delete(Disk disk) throws IOException {
    disk.delete(backup());
    disk.delete(marker());
  }
}

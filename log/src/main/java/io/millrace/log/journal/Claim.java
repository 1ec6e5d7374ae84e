package io.millrace.log.journal;

import io.millrace.log.format.LogFiles;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// The journal's right to write into one segment: an empty file beside that segment.
///
/// The file is durable before the first entry names it. It is deleted before the segment is
/// truncated or replaced, and it leaves with a folder that is deleted or moved. Its name ends with
/// `.deleted`, so Kafka's start removes it, too. A log that Kafka has opened is never replayed
/// into.
///
/// @param folder of the partition
/// @param segmentOffset base offset of the segment
/// @param id never used twice
public record Claim(Path folder, long segmentOffset, long id) {

  private static final String SUFFIX = ".journal" + LogFiles.DELETED;

  /// Whether a file in a partition's folder is a claim.
  public static boolean isFile(String name) {
    return name.endsWith(SUFFIX);
  }

  public static boolean same(@Nullable Claim one, @Nullable Claim other) {
    return one == null ? other == null : other != null && one.id == other.id;
  }

  Path file() {
    return LogFiles.file(folder, segmentOffset, "." + HexFormat.of().toHexDigits(id) + SUFFIX);
  }

  Path segment() {
    return LogFiles.file(folder, segmentOffset, LogFiles.LOG);
  }

  /// Durable with the next sync of the folder.
  public void create(Disk disk) throws IOException {
    disk.open(file()).release();
  }

  /// Durable with the next sync of the folder.
  public void delete(Disk disk) throws IOException {
    disk.delete(file());
  }
}

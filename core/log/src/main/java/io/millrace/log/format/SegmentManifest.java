package io.millrace.log.format;

import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The file that lists the segments of a log. Offsets cannot show that a segment is missing,
/// because retention and compaction leave gaps too.
///
/// [CheckpointLines] with the fields of an [Entry], in ascending order.
public final class SegmentManifest {

  public static final String NAME = LogFiles.noteName("segments");

  /// @param size bytes in the `.log` file; 0 for the active segment
  /// @param aborted entries in the `.txnindex` file
  /// @param incomplete whether a file was lost and is not restored yet; stored as 0 or 1
  public record Entry(long baseOffset, long endOffset, int size, int aborted, boolean incomplete) {

    /// Whether a crash alone cannot have shortened the segment's files.
    public boolean isBinding(boolean mayHaveLostPower, long recoveryPoint) {
      return incomplete || !mayHaveLostPower || endOffset <= recoveryPoint;
    }
  }

  private SegmentManifest() {}

  public static byte[] encode(List<Entry> entries) {
    return CheckpointLines.write(
        entries,
        (line, entry) -> {
          line.append(entry.baseOffset).append(' ').append(entry.endOffset).append(' ');
          line.append(entry.size).append(' ').append(entry.aborted).append(' ');
          line.append(entry.incomplete ? 1 : 0);
        });
  }

  /// Empty if the file is corrupt, as a crash during its write leaves it.
  public static List<Entry> read(Disk disk, Path folder) throws IOException {
    Path file = folder.resolve(NAME);
    List<Entry> entries = new ArrayList<>();
    try {
      for (String[] fields : CheckpointLines.read(file, disk.read(file), 5)) {
        entries.add(
            new Entry(
                Long.parseLong(fields[0]),
                Long.parseLong(fields[1]),
                Integer.parseInt(fields[2]),
                Integer.parseInt(fields[3]),
                fields[4].equals("1")));
      }
      return entries;
    } catch (MalformedFileException | NumberFormatException _) {
      return List.of();
    }
  }
}

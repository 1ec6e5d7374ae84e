package io.millrace.log.journal;

import io.millrace.log.format.BatchHeader;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.Volume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// Reads the journal that a process has left behind. Used once; blocks.
///
/// Every block of the ring is looked at, so a bad group hides nothing behind it. One group was
/// written at a time. A sequence that is missing below a sound one was therefore synced, and has
/// been corrupted (J6). A bad last group counts as never acknowledged.
public final class JournalReplay {

  /// What became of a directory's journal.
  public enum State {
    ABSENT,
    WHOLE,
    /// Entries that were acknowledged cannot be read.
    DAMAGED
  }

  /// @param spans by segment file
  public record Result(State state, Map<Path, Span> spans) {}

  /// From the first entry of a segment to the end of its last. What lies between entries is synced.
  public record Span(int position, int endPosition, long endOffset) {

    private static Span of(int position, ByteBuffer batches) {
      int last = 0;
      for (int at = 0; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
        last = at;
      }
      return new Span(
          position, position + batches.limit(), BatchHeader.lastOffset(batches, last) + 1);
    }

    private Span with(Span other) {
      return new Span(
          Math.min(position, other.position),
          Math.max(endPosition, other.endPosition),
          Math.max(endOffset, other.endOffset));
    }

    public boolean contains(long at) {
      return at >= position && at < endPosition;
    }
  }

  private final Disk disk;
  private final Path directory;
  private final boolean writes;
  private final Map<Long, Boolean> standing = new LinkedHashMap<>();
  private final Map<Long, DiskFile> segments = new LinkedHashMap<>();
  private final Map<Path, Span> spans = new TreeMap<>();

  private JournalReplay(Disk disk, Path directory, boolean writes) {
    this.disk = disk;
    this.directory = directory;
    this.writes = writes;
  }

  /// Writes all entries into their segments, and syncs those. It never compares first: after a
  /// failed sync the page cache shows what the device lacks.
  public static Result replay(Disk disk, Path directory) throws IOException {
    return new JournalReplay(disk, directory, true).run();
  }

  /// Tells what [#replay] would do, and changes nothing.
  public static Result inspect(Disk disk, Path directory) throws IOException {
    return new JournalReplay(disk, directory, false).run();
  }

  private Result run() throws IOException {
    Path path = directory.resolve(Journal.FILE);
    if (!disk.exists(path)) {
      return new Result(State.ABSENT, spans);
    }
    DiskFile file = disk.openForRead(path);
    try {
      Header header = Header.read(file);
      boolean whole = header != null && readRing(file, header);
      syncSegments();
      return new Result(whole ? State.WHOLE : State.DAMAGED, spans);
    } finally {
      file.release();
      segments.values().forEach(DiskFile::release);
    }
  }

  private void syncSegments() throws IOException {
    Volume volume = disk.volumeToSync(directory, segments.size());
    if (volume == null || !spans.keySet().stream().allMatch(volume::holds) || !volume.sync()) {
      for (DiskFile segment : segments.values()) {
        segment.sync();
      }
    }
  }

  /// @return whether no group is missing
  private boolean readRing(DiskFile file, Header header) throws IOException {
    long end = Math.min(file.size(), Header.BYTES + header.ringBytes());
    ByteBuffer window = ByteBuffer.allocate((int) Math.min(end, 4 * Group.MAX_BYTES)).limit(0);
    long windowAt = 0;
    long found = 0;
    long expected = 0;
    for (long at = Header.BYTES; at + Group.BLOCK_BYTES <= end; ) {
      if (windowAt + window.limit() < Math.min(end, at + Group.MAX_BYTES)) {
        file.read(window.clear(), at);
        window.flip();
        windowAt = at;
      }
      ByteBuffer blocks = window.position((int) (at - windowAt)).slice();
      if (Group.isNeeded(blocks, header)) {
        Group.read(blocks, directory, this::onEntry);
        found++;
        expected = Math.max(expected, Group.sequence(blocks) + 1 - header.firstSequence());
        at += Group.padded(Group.length(blocks));
      } else {
        at += Group.BLOCK_BYTES;
      }
    }
    return found == expected && end == Header.BYTES + header.ringBytes();
  }

  private void onEntry(Claim claim, int position, ByteBuffer batches) throws IOException {
    if (!stands(claim)) {
      return;
    }
    spans.merge(claim.segment(), Span.of(position, batches), Span::with);
    if (writes) {
      DiskFile segment = segments.get(claim.id());
      if (segment == null) {
        // The trash may have linked the segment before these batches reached the device.
        segment = disk.openInPlace(claim.segment());
        segments.put(claim.id(), segment);
      }
      segment.write(batches, position);
    }
  }

  /// J3. Retention takes a segment and leaves its claim to the next flush. The folder is listed,
  /// since that fails where the device does: no error may pass for a missing file.
  private boolean stands(Claim claim) throws IOException {
    Boolean stands = standing.get(claim.id());
    if (stands == null) {
      stands = disk.isDirectory(claim.folder()) && claim.isAmong(disk.list(claim.folder()));
      standing.put(claim.id(), stands);
    }
    return stands;
  }
}

package io.millrace.log.journal;

import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.LogFiles;
import io.millrace.log.shutdown.LastStop;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.Volume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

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

  /// The segment of a claim.
  private enum Target {
    PRESENT,
    /// A power failure may have undone its creation. Its first entry creates it again.
    MISSING,
    /// The claim has ended, or the segment was deleted (J3).
    VOID
  }

  private final Disk disk;
  private final Path directory;
  private final boolean writes;
  private final boolean createsSegments;
  private final Map<Long, Target> targets = new LinkedHashMap<>();
  private final Set<Path> changedFolders = new TreeSet<>();
  private final Map<Long, DiskFile> segments = new LinkedHashMap<>();
  private final Map<Path, Span> spans = new TreeMap<>();
  private boolean isVersion1;

  private JournalReplay(Disk disk, Path directory, boolean writes, LastStop lastStop) {
    this.createsSegments = lastStop == LastStop.UNKNOWN;
    this.disk = disk;
    this.directory = directory;
    this.writes = writes;
  }

  /// Writes all entries into their segments, and syncs those. It never compares first: after a
  /// failed sync the page cache shows what the device lacks.
  public static Result replay(Disk disk, Path directory, LastStop lastStop) throws IOException {
    return new JournalReplay(disk, directory, true, lastStop).run();
  }

  /// Tells what [#replay] would do, and changes nothing.
  public static Result inspect(Disk disk, Path directory, LastStop lastStop) throws IOException {
    return new JournalReplay(disk, directory, false, lastStop).run();
  }

  private Result run() throws IOException {
    Path path = directory.resolve(Journal.FILE);
    if (!disk.exists(path)) {
      return new Result(State.ABSENT, spans);
    }
    DiskFile file = disk.openForRead(path);
    try {
      Header header = Header.read(file);
      isVersion1 = header != null && !header.beginsSegments();
      boolean whole = header != null && readRing(file, header);
      if (header != null && !changedFolders.isEmpty()) {
        // In a ring, later entries of a segment can lie before its first.
        readRing(file, header);
      }
      if (writes) {
        syncSegments();
      }
      return new Result(whole ? State.WHOLE : State.DAMAGED, spans);
    } finally {
      file.release();
      segments.values().forEach(DiskFile::release);
    }
  }

  private void syncSegments() throws IOException {
    Volume volume = disk.volumeToSync(directory, segments.size());
    if (volume == null || !spans.keySet().stream().allMatch(volume::holds) || !volume.sync()) {
      disk.syncAll(Stream.concat(spans.keySet().stream(), changedFolders.stream()).toList());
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

  private void onEntry(Claim claim, long segmentOffset, int position, ByteBuffer batches)
      throws IOException {
    Target target = targets.get(claim.id());
    if (target == null) {
      target = findTarget(claim, segmentOffset);
    }
    if (target == Target.MISSING && position == 0) {
      target = Target.PRESENT;
      changedFolders.add(claim.folder());
    }
    targets.put(claim.id(), target);
    if (target != Target.PRESENT) {
      return;
    }
    Path path = LogFiles.file(claim.folder(), segmentOffset, LogFiles.LOG);
    spans.merge(path, Span.of(position, batches), Span::with);
    if (writes) {
      DiskFile segment = segments.get(claim.id());
      if (segment == null) {
        // The trash may have linked the segment before these batches reached the device.
        segment = disk.openInPlace(path);
        segments.put(claim.id(), segment);
      }
      segment.write(batches, position);
    }
  }

  /// The writer of a journal of version 1 may have deleted a log's first segments before their
  /// claims. The folder is listed, since that fails where the device does: no error may pass for a
  /// missing file.
  private Target findTarget(Claim claim, long segmentOffset) throws IOException {
    List<String> names = disk.isDirectory(claim.folder()) ? disk.list(claim.folder()) : List.of();
    if (!claim.isAmong(names)) {
      return Target.VOID;
    }
    if (names.contains(LogFiles.name(segmentOffset, LogFiles.LOG))) {
      return Target.PRESENT;
    }
    long firstOffset =
        names.stream()
            .filter(name -> LogFiles.is(name, LogFiles.LOG))
            .mapToLong(LogFiles::offsetOf)
            .min()
            .orElse(segmentOffset);
    boolean mayBeDeleted = isVersion1 && segmentOffset < firstOffset;
    return createsSegments && !mayBeDeleted ? Target.MISSING : Target.VOID;
  }
}

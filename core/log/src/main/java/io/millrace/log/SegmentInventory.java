package io.millrace.log;

import io.millrace.log.format.LogFiles;
import io.millrace.log.format.SegmentManifest;
import io.millrace.log.format.SegmentManifest.Entry;
import io.millrace.log.segment.IncompleteSegmentException;
import io.millrace.log.segment.OffsetGap;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.segment.SegmentSizes;
import io.millrace.log.shutdown.LastStop;
import io.millrace.log.writeback.DeferredWrite;
import io.millrace.runtime.Disk;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Maintains a log's [SegmentManifest], and detects files that another program has removed or
/// shortened. Used under the log's guard.
///
/// Such a segment is *incomplete*. Its lost bytes become a corrupt range, which is refused to
/// readers and repaired from a replica. [SegmentReindex] then makes it complete.
///
/// The manifest is deleted before the log removes or replaces a segment, and written again
/// afterwards. File systems keep the order of directory changes, so a crash causes no false alarm.
public final class SegmentInventory {

  private static final int SEGMENTS_PER_AUDIT = 16;

  /// The size of the placeholder for a lost segment that the manifest does not list. No batch fits
  /// into it.
  private static final int UNKNOWN_SIZE = 1;

  private final StoredLog log;

  /// By base offset.
  private final Map<Long, Entry> incomplete = new TreeMap<>();

  /// The content of the manifest.
  private List<Entry> listed = List.of();

  /// The least end offset of a last segment that the start did not find; -1 if it was found.
  private long lostEnd = -1;

  /// The latest flush's write of the manifest.
  private @Nullable DeferredWrite deferred;

  private boolean unsynced;
  private int nextAudited;

  SegmentInventory(StoredLog log) {
    this.log = log;
  }

  /// Compares the segments that a start has opened with the manifest.
  ///
  /// @return the offset that the log must reach
  long load(Set<String> names, LogOpenState stored) throws IOException {
    if (names.contains(SegmentManifest.NAME)) {
      listed = SegmentManifest.read(log.disk, log.dir());
    }
    if (listed.isEmpty()
        && isReplica()
        && !log.config().compact()
        && stored.compactedBelow() == 0) {
      findGaps(stored);
    }
    long end = 0;
    for (Entry entry : listed) {
      if (log.segments.isEmpty()
          || entry.endOffset() <= stored.logStartOffset()
          || !entry.isBinding(stored.lastStop() == LastStop.UNKNOWN, stored.recoveryPoint())) {
        continue;
      }
      end = entry.endOffset();
      Segment found = log.segments.at(entry.baseOffset());
      // A lost tail is fetched again, and needs no repair in place.
      int size = entry.baseOffset() < log.segments.active().baseOffset() ? entry.size() : 0;
      // A power failure can undo the creation of a segment without flushed records.
      if (size < entry.size()
          && (stored.lastStop() == LastStop.KILLED || end < stored.recoveryPoint())) {
        lostEnd = Math.max(end, stored.recoveryPoint());
      }
      if (found == null
          ? size > 0
          : entry.incomplete() || found.size() < size || found.abortedCount() < entry.aborted()) {
        markIncomplete(new Entry(entry.baseOffset(), end, size, entry.aborted(), true));
      }
    }
    return end;
  }

  /// Recovery handles gaps above the recovery point. Below a spare snapshot, segments were being
  /// deleted.
  private void findGaps(LogOpenState stored) throws IOException {
    long start = Math.max(stored.logStartOffset(), log.snapshots.latestSpare());
    List<Segment> segments = List.copyOf(log.segments.all());
    for (int i = 1; i < segments.size(); i++) {
      long end = segments.get(i).baseOffset();
      if (end > start && end <= stored.recoveryPoint()) {
        OffsetGap gap = OffsetGap.between(segments.get(i - 1), segments.get(i));
        segments.get(i - 1).closeFiles();
        if (gap != null) {
          int aborted = gap.transactional() ? Integer.MAX_VALUE : 0;
          markIncomplete(new Entry(gap.baseOffset(), end, UNKNOWN_SIZE, aborted, true));
        }
      }
    }
  }

  /// The first base offset in the manifest; -1 without one.
  long listedStart() {
    return listed.isEmpty() ? -1 : listed.getFirst().baseOffset();
  }

  /// Adds a placeholder before the first segment. [#update] follows it.
  void addLostHead(long baseOffset, long endOffset) throws IOException {
    markIncomplete(new Entry(baseOffset, endOffset, UNKNOWN_SIZE, Integer.MAX_VALUE, true));
  }

  boolean hasLostLastSegment() {
    return lostEnd >= 0;
  }

  /// Turns the offsets of a lost last segment into a corrupt range, so that they are not assigned
  /// again. For a log without other replicas, before its first append. Blocks.
  public void reserveLostOffsets(long checkpointedHighWatermark) throws IOException {
    long base = log.offsets.end();
    long end = Math.max(lostEnd, checkpointedHighWatermark);
    if (!hasLostLastSegment() || end <= base || !log.damage.isEmpty()) {
      return;
    }
    log.roll(base);
    log.roll(end);
    log.offsets.onAppend(end);
    log.producers.endOffset(end);
    markIncomplete(new Entry(base, end, UNKNOWN_SIZE, 0, true));
    update();
    log.stageSnapshot();
    log.snapshots.pending().writeNow();
  }

  private void markIncomplete(Entry entry) throws IOException {
    long base = entry.baseOffset();
    log.reports().incomplete(log.dir(), base, entry.endOffset());
    if (entry.size() > 0) {
      SegmentFiles.pad(log.disk, LogFiles.file(log.dir(), base, LogFiles.LOG), entry.size());
      Set<String> names = new LinkedHashSet<>(log.disk.list(log.dir()));
      Segment segment = log.openSegment(names, base, 0);
      SegmentFiles.markGap(segment, entry.endOffset());
      segment.indexer().rebuildIndexes(log.config().indexIntervalBytes());
      int replaced = log.segments.at(base) == null ? 0 : 1;
      log.segments
          .replace(log.segments.floor(base - 1) + 1, replaced, segment)
          .forEach(Segment::closeFiles);
      log.offsets.onSegmentsReplaced();
    }
    incomplete.merge(base, entry, (first, next) -> first.aborted() > next.aborted() ? first : next);
  }

  /// The expected file sizes of the active segment and of a few others, in rotation. The caller
  /// compares them without the guard, and passes each mismatch to [#audit].
  public List<SegmentSizes> beginAudit() throws IOException {
    List<SegmentSizes> expected = new ArrayList<>();
    expected.add(SegmentSizes.of(log.segments.active()));
    int closed = log.segments.count() - 1;
    for (int i = 0; i < Math.min(closed, SEGMENTS_PER_AUDIT); i++) {
      nextAudited = (nextAudited + 1) % closed;
      expected.add(SegmentSizes.of(log.segments.get(nextAudited)));
    }
    return expected;
  }

  /// Checks a segment again, since the log may have truncated, replaced or deleted it meanwhile.
  public void audit(long baseOffset) throws IOException {
    if (log.segments.at(baseOffset) instanceof Segment segment) {
      verify(segment);
    }
  }

  /// Checks all files from this offset on, after a failed read.
  ///
  /// @return whether a loss was found, so that the reader should retry
  boolean explainsFailure(long offset) {
    boolean lost = false;
    try {
      for (int i = log.segments.floorOrFirst(offset); i < log.segments.count(); i++) {
        lost |= !verify(log.segments.get(i));
      }
      return lost;
    } catch (IOException _) {
      return false;
    }
  }

  /// Checks the files of an open segment. Blocks only if it finds a loss.
  ///
  /// @return false if the segment is incomplete now, and another instance has replaced it
  boolean verify(Segment segment) throws IOException {
    if (log.isClosed()
        || !isReplica()
        || !log.damage.isEmpty()
        || SegmentSizes.of(segment).areOn(log.disk)) {
      return true;
    }
    SegmentFiles.restoreUnlinked(log.disk, segment);
    if (segment == log.segments.active()) {
      log.roll(log.offsets.end());
    }
    long base = segment.baseOffset();
    long end = log.endOffset(log.segments.floor(base));
    markIncomplete(new Entry(base, end, segment.size(), segment.abortedCount(), true));
    update();
    return false;
  }

  public boolean isComplete() {
    return incomplete.isEmpty();
  }

  public boolean isIncomplete(long baseOffset) {
    return !isComplete() && incomplete.containsKey(baseOffset);
  }

  /// Without all entries of a transaction index, `read_committed` would return aborted records.
  void requireTransactionIndex(Segment segment) throws IncompleteSegmentException {
    Entry entry = isComplete() ? null : incomplete.get(segment.baseOffset());
    if (entry != null && segment.abortedCount() < entry.aborted()) {
      throw new IncompleteSegmentException(segment);
    }
  }

  /// Null unless an incomplete segment has all its batches again.
  public @Nullable SegmentReindex beginReindex() throws IOException {
    for (long base : incomplete.keySet()) {
      SegmentReindex reindex = log.damage.isEmpty() ? SegmentReindex.begin(log, base) : null;
      if (reindex != null) {
        return reindex;
      }
    }
    return null;
  }

  void onRestored(long baseOffset) throws IOException {
    incomplete.remove(baseOffset);
    update();
    log.reports()
        .rebuilt(
            LogFiles.file(log.dir(), baseOffset, LogFiles.LOG), "the segment is complete again");
  }

  /// Must precede the removal, replacement or truncation of a segment. [#update] follows it.
  void invalidate() throws IOException {
    settle();
    if (!listed.isEmpty()) {
      log.disk.delete(log.dir().resolve(SegmentManifest.NAME));
      listed = List.of();
      log.folder.onEntriesChanged();
    }
  }

  /// Writes the manifest if it has changed.
  void update() throws IOException {
    settle();
    if (deferUpdate() instanceof DeferredWrite write) {
      write.run();
      write.complete();
    }
  }

  /// As [#update], for a flush; null if nothing has changed.
  @Nullable DeferredWrite deferUpdate() {
    if (deferred != null) {
      deferred.complete();
    }
    incomplete
        .values()
        .removeIf(entry ->
            log.segments.at(entry.baseOffset()) == null
                || (entry.size() > 0 && entry.endOffset() > log.offsets.end()));
    List<Entry> entries = isReplica() ? entries() : List.of();
    if (entries.equals(listed)) {
      return null;
    }
    unsynced = true;
    log.folder.onRecoverableChange();
    Path path = log.dir().resolve(SegmentManifest.NAME);
    boolean exists = !listed.isEmpty();
    deferred =
        new DeferredWrite(
            log.disk,
            path,
            () -> write(log.disk, path, exists, entries),
            state -> {
              deferred = null;
              if (state != DeferredWrite.State.CANCELLED) {
                listed = state == DeferredWrite.State.WRITTEN ? entries : List.of();
              }
            });
    return deferred;
  }

  private static void write(Disk disk, Path path, boolean exists, List<Entry> entries)
      throws IOException {
    if (exists) {
      disk.delete(path);
    }
    try {
      if (!entries.isEmpty()) {
        disk.overwrite(path, SegmentManifest.encode(entries));
      }
    } catch (ShortageException e) {
      disk.delete(path);
      throw e;
    }
  }

  private void settle() throws IOException {
    if (deferred != null) {
      deferred.settle();
    }
  }

  /// Whether the manifest was written since the last call.
  boolean takeUnsynced() {
    boolean written = unsynced;
    unsynced = false;
    return written;
  }

  private List<Entry> entries() {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < log.segments.count(); i++) {
      Segment segment = log.segments.get(i);
      Entry lost = incomplete.get(segment.baseOffset());
      int size = segment == log.segments.active() ? 0 : segment.size();
      int aborted = Math.max(segment.abortedCount(), lost == null ? 0 : lost.aborted());
      if (size > 0 || aborted > 0) {
        entries.add(new Entry(segment.baseOffset(), log.endOffset(i), size, aborted, lost != null));
      }
    }
    return entries;
  }

  /// Only the logs of topics can be repaired from other brokers.
  boolean isReplica() {
    return !log.folder.topicId().equals(Uuid.ZERO_UUID)
        && !log.folder.topicId().equals(Uuid.METADATA_TOPIC_ID);
  }
}

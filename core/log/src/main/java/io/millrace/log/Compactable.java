package io.millrace.log;

import io.millrace.log.Compactable.Workshop;
import io.millrace.log.format.LogFiles;
import io.millrace.log.producer.ActiveProducer;
import io.millrace.log.producer.ProducerState;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.CompactionSource;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.Segment;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A log as compaction sees it ([io.millrace.log.compact]): what it may read, and how segments are
/// exchanged for a shorter one. Used under the log's guard; never waits for the device.
///
/// The exchange is Kafka's, so that its start can finish it, too. New files are complete and
/// durable under other names; they become `.cleaned`, then `.swap`, then the old ones `.deleted`,
/// then the new ones get their names. File systems keep the order of such changes: a crash in
/// between leaves the old segments or the new one ([FolderCleanup]).
public final class Compactable {

  /// Folders within the partition's in which new segments grow. Nobody misses what a crash leaves
  /// there.
  public enum Workshop {
    COMPACTION("compacting"),
    REPAIR("repairing"),
    INDEXES("indexing"),
    DAMAGE("restoring");

    final String folder;

    Workshop(String folder) {
      this.folder = folder;
    }

    static boolean is(String name) {
      for (Workshop shop : values()) {
        if (shop.folder.equals(name)) {
          return true;
        }
      }
      return false;
    }
  }

  private static final List<String> INDEXES =
      List.of(LogFiles.OFFSET_INDEX, LogFiles.TIME_INDEX, LogFiles.TRANSACTION_INDEX);

  private final StoredLog log;
  private final FlushProgress progress;
  private final CleanupBounds bounds;
  private final RecordRemoval removal;
  private long compactionLimit = Long.MAX_VALUE;

  /// The progress of [#recompact].
  private long recompactedBelow = Long.MAX_VALUE;

  private boolean keepsMemberRecords;

  /// No compacted tombstone expires earlier. It is not stored, so the first pass finds it.
  private long deleteHorizonMs;

  private long rolledMs;

  Compactable(StoredLog log, FlushProgress progress, CleanupBounds bounds, RecordRemoval removal) {
    this.log = log;
    this.progress = progress;
    this.bounds = bounds;
    this.removal = removal;
  }

  /// What can be compacted now.
  public CompactionRange range(long nowMs, long highWatermark) throws IOException {
    long unstable = log.producers.firstUnstableOffset();
    long limit = Math.min(highWatermark, compactionLimit);
    limit = Math.min(limit, progress.settledPoint());
    return CompactionRange.of(
        log, nowMs, firstDirtyOffset(), unstable < 0 ? limit : Math.min(unstable, limit));
  }

  /// Rolls an active segment that has exceeded `max.compaction.lag.ms`, since no append may come to
  /// do so. Records with old timestamps cause at most one roll per lag.
  public void rollIfOverdue(long nowMs) throws IOException {
    long lagMs = log.config().compaction().maxLagMs();
    Segment active = log.segments.active();
    if (active.size() > 0
        && nowMs - rolledMs > lagMs
        && nowMs - active.firstTimestamp() > lagMs
        && log.damage.isEmpty()
        && log.tryRoll()) {
      rolledMs = nowMs;
    }
  }

  /// Whether an expired tombstone has waited for `max.compaction.lag.ms`. A log with writes never
  /// gets there, because its passes remove tombstones too.
  public boolean hasOverdueTombstones(CompactionRange range, long nowMs) {
    return range.cleanBytes() > 0
        && range.end() >= firstDirtyOffset()
        && nowMs - deleteHorizonMs > log.config().compaction().maxLagMs();
  }

  /// A pass has seen all compacted batches.
  public void onDeleteHorizon(long horizonMs) {
    deleteHorizonMs = horizonMs;
  }

  /// Whether the log cannot become due without a change.
  public boolean isClean() {
    Segment active = log.segments.active();
    boolean mayBecomeOverdue =
        log.config().compaction().hasMaxLag()
            && (active.size() > 0
                || (log.segments.count() > 1 && deleteHorizonMs != Long.MAX_VALUE));
    return !log.config().compact()
        || (firstDirtyOffset() >= active.baseOffset() && !mayBecomeOverdue);
  }

  /// Excludes the records from this offset on. The limit is not stored.
  public void limitTo(long offset) {
    compactionLimit = offset;
  }

  /// What lies below was compacted before, as `cleaner-offset-checkpoint` tells the next start.
  public long compactedBelow() {
    return bounds.compactedBelow();
  }

  public void compactedBelow(long offset) {
    bounds.onCompacted(offset);
    log.usage.markActive();
  }

  /// Treats the whole log as dirty. [#compactedBelow] stays, because recovery needs it to explain
  /// gaps.
  public void recompact() {
    recompactedBelow = 0;
  }

  /// Whether the next passes over `__consumer_offsets` keep all records of groups that are not
  /// classic. Must not change during a pass.
  public void keepMemberRecords(boolean keep) {
    if (keepsMemberRecords && !keep) {
      recompact();
    }
    keepsMemberRecords = keep;
  }

  public boolean keepsMemberRecords() {
    return keepsMemberRecords;
  }

  public long firstDirtyOffset() {
    return Math.min(recompactedBelow, compactedBelow());
  }

  /// A pass has compacted all records below this offset.
  public void onPassCompleted(long offset) {
    if (recompactedBelow < compactedBelow() && offset < compactedBelow()) {
      recompactedBelow = offset;
    } else {
      recompactedBelow = Long.MAX_VALUE;
      compactedBelow(offset);
    }
  }

  /// The segments of a range, in order.
  public List<CompactionSource> sources(CompactionRange range) {
    List<CompactionSource> sources = new ArrayList<>();
    for (int i = 0; i + 1 < log.segments.count(); i++) {
      Segment segment = log.segments.get(i);
      if (segment.baseOffset() >= range.end()) {
        break;
      }
      sources.add(source(segment, i));
    }
    return sources;
  }

  /// The segment at this base offset; null where there is none, or it takes appends.
  public @Nullable CompactionSource source(long baseOffset) {
    int index = log.isClosed() ? -1 : log.segments.floor(baseOffset);
    if (index < 0 || index + 1 == log.segments.count()) {
      return null;
    }
    Segment segment = log.segments.get(index);
    return segment.baseOffset() == baseOffset ? source(segment, index) : null;
  }

  private CompactionSource source(Segment segment, int index) {
    return new CompactionSource(
        segment.baseOffset(), log.endOffset(index), segment.size(), segment.indexBytes());
  }

  /// The batches of a segment, opened for the caller, who releases the file; null where there is no
  /// such segment any more.
  public @Nullable DiskFile open(CompactionSource source) throws IOException {
    Segment segment = log.isClosed() ? null : log.segments.at(source.baseOffset());
    return segment == null || segment.size() != source.size() || !log.inventory.verify(segment)
        ? null
        : log.disk.openForRead(segment.path(LogFiles.LOG));
  }

  /// Aborted transactions that touch the range.
  public List<AbortedTransaction> aborted(CompactionRange range) throws IOException {
    List<AbortedTransaction> found = new ArrayList<>();
    for (Segment segment : log.segments.all()) {
      if (segment.collectAborted(range.from(), range.end(), found)) {
        break;
      }
    }
    return found;
  }

  /// Aborted transactions whose marker lies in the segment.
  public List<AbortedTransaction> aborted(CompactionSource source) throws IOException {
    List<AbortedTransaction> found = new ArrayList<>();
    Segment segment = log.segments.at(source.baseOffset());
    if (segment != null) {
      segment.collectAborted(source.baseOffset(), source.limitOffset(), found);
    }
    return found;
  }

  /// The batch by which a producer's sequence is known.
  ///
  /// @param offset of its last record, -1 where only a marker is known
  public record LastBatch(short epoch, long offset) {}

  /// By producer id. These batches stay, if only as headers: without them a start that has no
  /// snapshot would take the producer's next batch for one out of order, or store one twice.
  public Map<Long, LastBatch> lastBatches() {
    Map<Long, LastBatch> last = new LinkedHashMap<>();
    for (ActiveProducer active : log.producers.active()) {
      ProducerState state = log.producers.producer(active.producerId());
      if (state != null) {
        last.put(active.producerId(), new LastBatch(state.epoch(), state.lastOffset()));
      }
    }
    return last;
  }

  /// Begins an empty segment beside the log; null where the log is closed.
  public @Nullable Segment begin(Workshop workshop, long baseOffset) throws IOException {
    return begin(log, workshop, baseOffset);
  }

  static @Nullable Segment begin(StoredLog log, Workshop workshop, long baseOffset)
      throws IOException {
    if (log.isClosed()) {
      return null;
    }
    Path folder = log.dir().resolve(workshop.folder);
    return log.disk.runTogether(
        log.dir(),
        () -> {
          log.disk.deleteTree(folder);
          log.disk.createDirectories(folder);
          return Segment.create(
              log.disk, folder, baseOffset, log.nowMs(), 0, log.environment.lookups());
        });
  }

  /// Lets go of a segment that is not going to be exchanged.
  public void discard(Segment segment) throws IOException {
    discard(log, segment);
  }

  static void discard(StoredLog log, Segment segment) throws IOException {
    Path folder = segment.path(LogFiles.LOG).getParent();
    segment.closeFiles();
    if (!log.isClosed() && folder != null) {
      log.disk.deleteTree(folder);
    }
  }

  /// Announces an [#exchange] of sound segments, if the log syncs before it acknowledges.
  ///
  /// @return the listener to [sync][RemovalListener#sync] before the exchange
  public RemovalListener announceExchange(List<CompactionSource> old) throws IOException {
    if (!log.config().syncsBeforeAck() || indexOf(old, List.of()) < 0) {
      return RemovalListener.NONE;
    }
    removal.listener().announceRewrite(old.getLast().limitOffset());
    return removal.listener();
  }

  /// Puts `shorter` in the place of the segments that it was made of.
  ///
  /// @param shorter complete and synced
  /// @param corruption that the old segments may have, and no other
  /// @return the old files under their new names, to be deleted later; null where the log has
  ///   changed there, and nothing was done
  public @Nullable List<Path> exchange(
      List<CompactionSource> old, List<CorruptRange> corruption, Segment shorter)
      throws IOException {
    int index = indexOf(old, corruption);
    if (index < 0) {
      return null;
    }
    removal.listener().beforeRewrite(old.getLast().limitOffset());
    Path last = log.segments.get(index + old.size() - 1).path(LogFiles.LOG);
    log.inventory.invalidate();
    List<String> suffixes = log.disk.runTogether(log.dir(), () -> publish(shorter, last));
    List<Path> files = new ArrayList<>();
    for (Segment segment : log.segments.replace(index, old.size(), shorter)) {
      progress.journaled().onReplacing(log.disk, segment.baseOffset());
      files.addAll(segment.markDeleted());
      if (segment.baseOffset() != shorter.baseOffset()
          && segment.baseOffset() != log.snapshots.latest()) {
        // The snapshot at a segment's base serves to rebuild the state of that segment only.
        log.snapshots.delete(segment.baseOffset());
      }
    }
    for (String suffix : suffixes) {
      rename(shorter.baseOffset(), suffix + LogFiles.SWAP, suffix);
    }
    shorter.moved(log.dir());
    shorter.releaseIndexFiles();
    log.offsets.onSegmentsReplaced();
    log.inventory.update();
    log.folder.onEntriesChanged();
    return files;
  }

  /// Where these segments are, as they were; -1 where one has gone or is corrupt.
  private int indexOf(List<CompactionSource> old, List<CorruptRange> corruption) {
    int index = log.isClosed() ? -1 : log.segments.floor(old.getFirst().baseOffset());
    for (int i = 0; i < old.size(); i++) {
      Segment segment =
          index < 0 || index + i + 1 >= log.segments.count() ? null : log.segments.get(index + i);
      if (segment == null
          || segment.baseOffset() != old.get(i).baseOffset()
          || segment.size() != old.get(i).size()
          || !corruption.containsAll(segment.corruption().ranges())) {
        return -1;
      }
    }
    return index;
  }

  /// Gives the new files the names under which a start takes them for the log's. The batches come
  /// first and go on last: as long as their name is not `.swap`, all of it is removed.
  ///
  /// @param last the last file that it replaces
  /// @return the suffixes of the new files
  private List<String> publish(Segment segment, Path last) throws IOException {
    // Retention uses this time if the batches have no timestamps.
    log.disk.setLastModifiedMs(segment.path(LogFiles.LOG), log.disk.lastModifiedMs(last));
    long base = segment.baseOffset();
    List<String> suffixes = new ArrayList<>(List.of(LogFiles.LOG));
    for (String index : INDEXES) {
      if (log.disk.exists(segment.path(index))) {
        suffixes.add(index);
      }
    }
    for (String suffix : suffixes) {
      log.disk.rename(
          segment.path(suffix), LogFiles.file(log.dir(), base, suffix + LogFiles.CLEANED));
    }
    for (String suffix : suffixes.reversed()) {
      rename(base, suffix + LogFiles.CLEANED, suffix + LogFiles.SWAP);
    }
    return suffixes;
  }

  private void rename(long base, String from, String to) throws IOException {
    Disk disk = log.disk;
    disk.rename(LogFiles.file(log.dir(), base, from), LogFiles.file(log.dir(), base, to));
  }
}

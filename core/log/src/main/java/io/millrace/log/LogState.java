package io.millrace.log;

import io.millrace.log.budget.LogUsage;
import io.millrace.log.config.LogConfig;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.format.LogFiles;
import io.millrace.log.journal.Coverage;
import io.millrace.log.producer.ProducerSnapshot;
import io.millrace.log.producer.ProducerTable;
import io.millrace.log.producer.SnapshotFiles;
import io.millrace.log.segment.CorruptIndexException;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.LogSegments;
import io.millrace.log.segment.Segment;
import io.millrace.log.shutdown.Freshness;
import io.millrace.log.shutdown.Integrity;
import io.millrace.log.tier.CompactedPrefix;
import io.millrace.log.writeback.LogPace;
import io.millrace.runtime.Disk;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The parts of an open log, as recovery hands them to [PartitionLog] and as its helpers share
/// them. Under the log's guard.
final class LogState {

  /// Unflushed bytes from which on a full flush is due: bounds what recovery has to walk.
  static final long FULL_FLUSH_BYTES = 128L << 20;

  /// Bytes from which on a full flush brings a producer snapshot along: bounds what recovery has to
  /// replay below the recovery point.
  private static final long SNAPSHOT_BYTES = 4L << 20;

  /// With many producers the interval grows, so that snapshots add at most this part to the writes.
  private static final int BYTES_PER_SNAPSHOT_BYTE = 16;

  final LogEnvironment environment;
  final Disk disk;
  Path dir;
  LogConfig config;
  Uuid topicId = Uuid.ZERO_UUID;

  final LogSegments segments = new LogSegments();
  LeaderEpochs epochs = new LeaderEpochs();
  final ProducerTable producers = new ProducerTable();
  final SnapshotFiles snapshots;
  final SegmentInventory inventory = new SegmentInventory(this);
  final LogHead head = new LogHead(this);
  final LogPace pace = new LogPace();
  RemovalListener removals = RemovalListener.NONE;
  final LogUsage usage = new LogUsage();

  /// Corrupt ranges that a start has found and that were not repaired since: nobody knows which
  /// producers wrote them.
  final List<CorruptRange> damage = new ArrayList<>();

  /// What the start has found of what was promised; damage that is cut, not repaired, is lacking
  /// from then on.
  volatile Integrity integrity = Integrity.WHOLE;

  Freshness freshness = Freshness.CURRENT;

  /// What the marker files in the folder say.
  Freshness markedFreshness = Freshness.CURRENT;

  long logStartOffset;
  long nextOffset;

  /// Everything below is durable in the segments.
  long recoveryPoint;

  /// What the journal has of the rest.
  final Coverage journaled = new Coverage();

  /// Everything below is durable together with its indexes, epochs and producer state.
  long indexedPoint;

  /// Every transaction that began below was decided by a marker that is durable.
  long decidedPoint;

  /// What lies below is in remote storage, too.
  long copiedBelow;

  /// What lies below is compacted in remote storage.
  long supersededBelow;

  /// The result of the last scan; see [Tierable#compactedPrefix].
  @Nullable CompactedPrefix compactedPrefix;

  /// What lies below was compacted before.
  long compactedBelow;

  /// Records from this offset on are not compacted.
  long compactionLimit = Long.MAX_VALUE;

  /// Counts segments that others took the place of: what was seen of them before may lie elsewhere.
  int exchanges;

  /// Files were created, renamed or deleted in the folder and the folder was not synced since; the
  /// same for the folder's own entry in its parent.
  boolean folderDirty;

  boolean parentDirty;

  /// A flush has taken these flags down and was not completed: the next one cannot rely on it.
  boolean flushUnfinished;

  /// Counts truncations, so that a flush prepared before one does not promise what it cut.
  int truncations;

  /// Counts full flushes that were begun.
  int fullFlushes;

  /// Bytes appended since the last full flush.
  long bytesSinceFullFlush;

  /// Bytes appended since the last producer snapshot.
  long bytesSinceSnapshot;

  /// The last append found no room.
  @Nullable ShortageException shortage;

  /// The files were given back; nothing may be asked of the log any more.
  boolean closed;

  /// The files are as a clean stop left them.
  boolean asLeft;

  /// `partition.metadata` was written and not synced.
  boolean metadataUnsynced;

  long unflushedMessages;
  long lastFlushedMs;

  LogState(LogEnvironment environment, Path dir, LogConfig config) {
    this.environment = environment;
    this.disk = environment.world().disk();
    this.dir = dir;
    this.config = config;
    this.snapshots = new SnapshotFiles(disk, dir, offset -> segments.at(offset) != null);
  }

  boolean isSnapshotDue() {
    long snapshotBytes = (long) producers.size() * ProducerSnapshot.MAX_ENTRY_BYTES;
    return bytesSinceSnapshot >= Math.max(SNAPSHOT_BYTES, BYTES_PER_SNAPSHOT_BYTE * snapshotBytes);
  }

  /// Has the next full flush write the producers as of the log's end. Not with damage: nobody knows
  /// its producers.
  void stageSnapshot() {
    if (nextOffset > 0 && damage.isEmpty()) {
      snapshots.pending().stage(nextOffset, producers);
      bytesSinceSnapshot = 0;
    }
  }

  long localStartOffset() {
    return Math.max(logStartOffset, segments.first().baseOffset());
  }

  /// Whether the folder's own entry in its parent may not be durable.
  boolean folderMayVanish() {
    return parentDirty || flushUnfinished;
  }

  long durableEnd() {
    return Math.max(recoveryPoint, journaled.endOffset());
  }

  /// @param undecided [#firstUndecided] when the flush began
  void onFlushed(long upToOffset, long undecided, boolean full) {
    recoveryPoint = Math.max(recoveryPoint, upToOffset);
    decidedPoint = Math.max(decidedPoint, undecided);
    if (full) {
      indexedPoint = Math.max(indexedPoint, upToOffset);
      bytesSinceFullFlush = 0;
    }
    pace.onFlushed();
    onDurable();
  }

  void onDurable() {
    unflushedMessages = nextOffset - durableEnd();
    lastFlushedMs = nowMs();
  }

  void accountProducers() {
    usage.setProducers(producers.size(), producers.bytes());
  }

  long nowMs() {
    return environment.world().clock().wallMs();
  }

  /// Random part of `segment.ms` that a new segment goes without.
  long rollJitterMs() {
    long bound = Math.min(config.segmentJitterMs(), config.rollMs());
    return bound <= 0 ? 0 : environment.world().entropy().stream("log roll " + dir).nextLong(bound);
  }

  /// Deletes the files of segments that were taken out at the log's end. They are renamed first,
  /// durably: else they could come back behind what is appended next, and a start after a kill in
  /// between sees that something was under way. Blocks.
  void deleteNow(List<Segment> removed) throws IOException {
    if (removed.isEmpty()) {
      return;
    }
    inventory.invalidate();
    List<Path> files = new ArrayList<>();
    for (Segment segment : removed) {
      files.addAll(segment.markDeleted());
    }
    disk.syncDirectory(dir);
    for (Path file : files) {
      disk.delete(file);
    }
  }

  /// Where the earliest open transaction begins, or the next record.
  long firstUndecided() {
    long open = producers.firstOpenOffset();
    return open < 0 ? nextOffset : open;
  }

  /// Changes whenever batches may lie elsewhere than before.
  int revision() {
    return truncations + exchanges;
  }

  /// The first segment whose indexes may not be durable: one that ends at the indexed point got the
  /// last entry of its time index when the next segment began, behind that point.
  int firstUnindexed() {
    return Math.max(0, segments.floor(indexedPoint - 1));
  }

  /// A start has found it.
  void addDamage(Segment segment, List<CorruptRange> found) {
    found.forEach(range -> damage.add(segment.corruption().add(range)));
    damage.sort(Comparator.comparingLong(CorruptRange::firstOffset));
  }

  /// What is left of the first damage; null when there is none.
  @Nullable CorruptRange firstDamage() {
    if (damage.isEmpty()) {
      return null;
    }
    CorruptRange first = damage.getFirst();
    Segment segment = segments.at(first.segmentOffset());
    if (segment != null) {
      for (CorruptRange left : segment.corruption().ranges()) {
        if (left.isRestOf(first)) {
          return left;
        }
      }
    }
    // Repaired, and not synced yet.
    return first;
  }

  /// Damage at the log's end. Only its bytes are there to tell how many offsets it has, so
  /// [#nextOffset] is the least that can be. Null where the log ends with a sound batch.
  @Nullable CorruptRange damagedEnd() {
    if (damage.isEmpty()) {
      return null;
    }
    Segment active = segments.active();
    List<CorruptRange> corrupt = active.corruption().ranges();
    return corrupt.isEmpty()
            || corrupt.getLast().endPosition() != active.size()
            || damage.stream().noneMatch(corrupt.getLast()::isRestOf)
        ? null
        : corrupt.getLast();
  }

  /// Batches that were written again go further than the log seemed to.
  void extend(long end, CorruptRange repaired) {
    // Epochs that began behind the damage have no records: nothing was appended since.
    epochs.truncateFromEnd(nextOffset);
    nextOffset = end;
    damage.replaceAll(found -> found.isRestOf(repaired) ? found.reaching(end) : found);
  }

  /// What is damaged goes, with all else.
  void dropDamage() {
    if (!damage.isEmpty()) {
      damage.clear();
      integrity = Integrity.LACKING;
    }
  }

  /// What is deleted need not be repaired.
  void dropDamageBelow(long offset) {
    if (!damage.isEmpty()) {
      damage.removeIf(range -> range.nextOffset() <= offset);
    }
  }

  /// As [Segment#retentionTimestamp], but rebuilds a lost time index. A lost segment counts as new.
  long retentionTimestamp(Segment segment) throws IOException {
    try {
      return segment.retentionTimestamp();
    } catch (CorruptIndexException _) {
      return inventory.verify(segment)
          ? Objects.requireNonNull(withSoundIndexes(segment::retentionTimestamp))
          : nowMs();
    }
  }

  /// Something that looks into the log by its indexes.
  interface Lookup<T> {
    @Nullable T run() throws IOException;
  }

  /// Runs a lookup for a reader, under the log's guard. A wrong index is left to
  /// [LogReports#wrongIndex] where somebody listens: all headers of the segment have to be read.
  ///
  /// @throws CorruptIndexException when the reader is to ask again
  <T> @Nullable T forReader(Lookup<T> lookup) throws IOException {
    try {
      return lookup.run();
    } catch (CorruptIndexException e) {
      if (environment.reports().wrongIndex(dir, e.segmentOffset())) {
        throw e;
      }
      return withSoundIndexes(lookup);
    }
  }

  /// Runs a lookup. Where the index of a segment turns out to be wrong, it is made anew, and the
  /// lookup runs again. The others may lie on the disk for long, so they are left alone.
  <T> @Nullable T withSoundIndexes(Lookup<T> lookup) throws IOException {
    for (int rebuilt = 0; ; rebuilt++) {
      try {
        return lookup.run();
      } catch (CorruptIndexException e) {
        Segment segment = segments.at(e.segmentOffset());
        if (segment == null || rebuilt == segments.count()) {
          throw e;
        }
        asLeft = false;
        environment
            .reports()
            .rebuilt(segment.path(LogFiles.OFFSET_INDEX), String.valueOf(e.getMessage()));
        segment.rebuildIndexes(config.indexIntervalBytes());
      }
    }
  }
}

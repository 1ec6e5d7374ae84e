package io.millrace.log;

import io.millrace.log.budget.LogUsage;
import io.millrace.log.config.LogConfig;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.format.LogFiles;
import io.millrace.log.producer.ProducerSnapshot;
import io.millrace.log.producer.ProducerTable;
import io.millrace.log.producer.SnapshotFiles;
import io.millrace.log.segment.CorruptIndexException;
import io.millrace.log.segment.LogSegments;
import io.millrace.log.segment.Segment;
import io.millrace.log.shutdown.LastStop;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Disk;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A log's files and their state in memory, as [LogRecovery] returns them. Each part has private
/// state and its own transitions. This class has the steps that span several files, such as a roll.
/// It knows nothing of flush progress, retention or compaction. Used under the log's guard.
final class StoredLog {
  private static final Logger LOG = LoggerFactory.getLogger(StoredLog.class);

  /// Bytes from which on a full flush brings a producer snapshot along: bounds what recovery has to
  /// replay below the recovery point.
  private static final long SNAPSHOT_BYTES = 4L << 20;

  /// With many producers the interval grows, so that snapshots add at most this part to the writes.
  private static final int BYTES_PER_SNAPSHOT_BYTE = 16;

  final LogEnvironment environment;
  final Disk disk;
  final Clock clock;
  final LogFolder folder;
  final LogOffsets offsets = new LogOffsets();
  final LogSegments segments = new LogSegments();
  final LogDamage damage = new LogDamage(segments);
  final SegmentInventory inventory = new SegmentInventory(this);
  final ProducerTable producers = new ProducerTable();
  final SnapshotFiles snapshots;
  final LogUsage usage = new LogUsage();

  /// The [LogFiles#noteName] files that recovery has found.
  List<String> notesAtLoad = List.of();

  private LeaderEpochs epochs = new LeaderEpochs();
  private LogConfig config;
  private long bytesSinceSnapshot;
  private boolean closed;
  private @Nullable FutureSegment futureSegment;

  StoredLog(LogEnvironment environment, Path dir, LogConfig config, LastStop lastStop) {
    this.environment = environment;
    this.disk = environment.world().disk();
    this.clock = environment.world().clock();
    this.folder = new LogFolder(disk, dir, lastStop);
    this.config = config;
    this.snapshots = new SnapshotFiles(disk, dir, offset -> segments.at(offset) != null);
  }

  LeaderEpochs epochs() {
    return epochs;
  }

  LogConfig config() {
    return config;
  }

  LogReports reports() {
    return environment.reports();
  }

  Path dir() {
    return folder.path();
  }

  /// The end offset of the segment at this index.
  long endOffset(int index) {
    return segments.endOffset(index, offsets.end());
  }

  long localStartOffset() {
    return Math.max(offsets.start(), segments.first().baseOffset());
  }

  /// Where the earliest open transaction begins, or the next record.
  long firstUndecided() {
    long open = producers.firstOpenOffset();
    return open < 0 ? offsets.end() : open;
  }

  long nowMs() {
    return clock.wallMs();
  }

  boolean isClosed() {
    return closed;
  }

  void markClosed() {
    closed = true;
  }

  void updateConfig(LogConfig next) {
    config = next;
  }

  void replaceEpochs(LeaderEpochs loaded) {
    epochs = loaded;
  }

  void onAppend(long endOffset, int bytes) {
    offsets.onAppend(endOffset);
    folder.onContentChanged();
    bytesSinceSnapshot += bytes;
    usage.onAppend(bytes);
    accountProducers();
  }

  void accountProducers() {
    usage.setProducers(producers.size(), producers.bytes());
  }

  boolean isSnapshotDue() {
    long snapshotBytes = (long) producers.size() * ProducerSnapshot.MAX_ENTRY_BYTES;
    return bytesSinceSnapshot >= Math.max(SNAPSHOT_BYTES, BYTES_PER_SNAPSHOT_BYTE * snapshotBytes);
  }

  /// Has the next full flush write the producers as of the log's end. Not with damage: nobody knows
  /// its producers.
  void stageSnapshot() {
    if (offsets.end() > 0 && damage.isEmpty()) {
      snapshots.pending().stage(offsets.end(), producers);
      bytesSinceSnapshot = 0;
    }
  }

  /// Closes the active segment and begins the next at `baseOffset`. A producer snapshot marks the
  /// border, so that either side can be recovered without the other. The next full flush writes it.
  void roll(long baseOffset) throws IOException {
    Segment full = segments.active();
    if (full.size() == 0 && full.baseOffset() == baseOffset) {
      return;
    }
    full.seal();
    startSegment(baseOffset);
  }

  /// Rolls an active segment that is not empty.
  ///
  /// @return false if the disk is full
  boolean tryRoll() throws IOException {
    try {
      if (segments.active().size() > 0) {
        roll(offsets.end());
      }
      return true;
    } catch (ShortageException _) {
      return false;
    }
  }

  /// As [#tryRoll] for a segment that is about to be deleted. Its indexes need not be complete, so
  /// this usually succeeds on a full disk.
  boolean tryRollForDeletion() throws IOException {
    if (tryRoll()) {
      return true;
    }
    if (config.tier().enabled() && offsets.start() < offsets.end()) {
      // The segment stays until it is uploaded.
      return false;
    }
    try {
      if (segments.active().size() > 0) {
        startSegment(offsets.end());
      }
      return true;
    } catch (ShortageException _) {
      return false;
    }
  }

  private void startSegment(long baseOffset) throws IOException {
    usage.markActive();
    addSegment(baseOffset);
    folder.onRecoverableChange();
    stageSnapshot();
    // Recovery trusts the transaction indexes below a snapshot.
    inventory.update();
    if (snapshots.pending().isOverfull()) {
      snapshots.pending().writeNow();
    }
  }

  void addSegment(long baseOffset) throws IOException {
    segments.add(
        Segment.create(disk, dir(), baseOffset, nowMs(), rollJitterMs(), environment.lookups()));
  }

  Segment openSegment(Set<String> names, long baseOffset, long jitterMs) throws IOException {
    return Segment.open(disk, dir(), names, baseOffset, nowMs(), jitterMs, environment.lookups());
  }

  /// Random part of `segment.ms` that a new segment goes without.
  long rollJitterMs() {
    long bound = Math.min(config.segmentJitterMs(), config.rollMs());
    return bound <= 0
        ? 0
        : environment.world().entropy().stream("log roll " + dir()).nextLong(bound);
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
    disk.syncDirectory(dir());
    for (Path file : files) {
      disk.delete(file);
    }
  }

  /// Null also if it has been deleted since the check, or the settings have changed.
  @Nullable FutureSegment futureSegment() {
    return futureSegment == null || offsets.start() >= futureSegment.endOffset()
        ? null
        : FutureSegment.of(futureSegment.endOffset(), futureSegment.timestampMs(), config, nowMs());
  }

  /// The segment at which a check of `retention.ms` has stopped.
  void onOldestSegment(long endOffset, long timestampMs) {
    FutureSegment found = FutureSegment.of(endOffset, timestampMs, config, nowMs());
    if (found != null && futureSegment == null) {
      LOG.warn(
          "retention.ms deletes nothing in {}, because a record has the future timestamp {}. Lower"
              + " message.timestamp.after.max.ms, and set retention.bytes or trim the partition:"
              + " millrace health prints the command",
          dir().getFileName(),
          Instant.ofEpochMilli(timestampMs));
    }
    futureSegment = found;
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
      if (reports().wrongIndex(dir(), e.segmentOffset())) {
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
        folder.onContentChanged();
        reports().rebuilt(segment.path(LogFiles.OFFSET_INDEX), String.valueOf(e.getMessage()));
        segment.indexer().rebuildIndexes(config.indexIntervalBytes());
      }
    }
  }
}

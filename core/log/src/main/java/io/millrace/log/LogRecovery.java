package io.millrace.log;

import io.millrace.log.config.LogConfig;
import io.millrace.log.epoch.EpochFile;
import io.millrace.log.epoch.LeaderEpochs;
import io.millrace.log.format.LogFiles;
import io.millrace.log.format.MalformedFileException;
import io.millrace.log.journal.JournalReplay;
import io.millrace.log.segment.CorruptIndexException;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.ScanMemory;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentRecovery;
import io.millrace.log.shutdown.LastStop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Opens a log's folder and makes of it, whatever state a crash left it in, a log that can be read
/// and appended to.
///
/// After a clean shutdown the files are taken as they are: the log's end is read from behind the
/// last index entry. After a crash the batches from the recovery point on are walked and checked
/// ([SegmentRecovery]); what lies below was made durable, with its indexes, before the recovery
/// point was written down, so the cost follows the unflushed tail. Epochs and producers are brought
/// up to the end from what was stored of them ([EpochRecovery], [ProducerRecovery]).
final class LogRecovery {

  /// @param recoveryPoint all batches below are durable with their indexes
  /// @param decidedPoint every transaction that began below has a durable marker
  record Result(StoredLog log, LogHead head, long recoveryPoint, long decidedPoint) {}

  private final StoredLog log;
  private final LogHead head;
  private final LogOpenState stored;
  private final LogReports reports;
  private long endOffset;

  /// Where checking begins; the log's end when nothing needs it.
  private long trustedBelow;

  /// The offset that the log must reach according to its manifest.
  private long listedEnd;

  private boolean epochsLost;
  private boolean indexesWereSound = true;
  private boolean openedCleanly;

  /// Something in the folder was being replaced or deleted when the process ended.
  private boolean interrupted;

  /// The log is shorter than what was synced.
  private boolean lacksPromised;

  /// What the journal had of this log may be lost: any hole may have been acknowledged.
  private boolean lacksJournal;

  private boolean hadClaim;

  LogRecovery(LogEnvironment environment, Path dir, LogConfig config, LogOpenState stored) {
    this.log = new StoredLog(environment, dir, config, stored.lastStop());
    this.head = new LogHead(log);
    this.stored = stored;
    this.reports = log.reports();
  }

  Result run() throws IOException {
    boolean isNew = !log.disk.exists(log.dir());
    if (isNew) {
      log.disk.createDirectories(log.dir());
    }
    FolderCleanup cleanup =
        new FolderCleanup(log.disk, log.dir(), stored.journal() == JournalReplay.State.WHOLE);
    Set<String> names = new LinkedHashSet<>(isNew ? List.of() : cleanup.run());
    interrupted = cleanup.foundAny();
    log.folder.readFreshness(names);
    log.notesAtLoad = List.copyOf(names.stream().filter(LogFiles::isNote).toList());
    if (stored.lastStop() != LastStop.CLEAN) {
      log.folder.requireConfirmation();
    }
    lacksJournal = cleanup.lacksJournal() && stored.lastStop() == LastStop.UNKNOWN;
    hadClaim = cleanup.hadClaim();
    log.folder.readTopicId(stored, names.contains(LogFiles.PARTITION_METADATA), reports);
    readEpochs(names.contains(LogFiles.LEADER_EPOCHS));
    openSegments(names);
    head.load(names, stored, cleanup);
    if (log.segments.isEmpty()) {
      long deletedBelow =
          log.config().tier().enabled() ? 0 : Math.max(0, log.snapshots.latestSpare());
      addSegment(Math.max(deletedBelow, stored.logStartOffset()));
      trustedBelow = endOffset;
    } else if (!openCleanly()) {
      recoverTail();
    }
    cleanup.finish();
    dropWhatStartPassed();
    findStart();
    new EpochRecovery(log).run(epochsLost);
    // Snapshots are as good as the batches: those of a killed process are all believed.
    new ProducerRecovery(log)
        .run(
            stored.lastStop() == LastStop.KILLED ? endOffset : trustedBelow,
            stored.lastStop() == LastStop.CLEAN ? Long.MAX_VALUE : trustedBelow);
    restoreIncompleteSegments();
    log.damage.dropBelow(log.offsets.start());
    log.folder.onRecovered(openedCleanly && !interrupted);
    log.segments.all().forEach(Segment::releaseIndexFiles);
    for (CorruptRange range : log.damage.ranges()) {
      reports.damaged(log.dir(), range);
    }
    boolean lacking =
        lacksPromised
            || lacksJournal
            || log.inventory.hasLostLastSegment()
            || (endOffset < listedEnd && log.damage.atLogEnd() == null);
    log.damage.onRecovered(lacking);
    if (lacking) {
      reports.lacking(log.dir(), endOffset);
    }
    return trustedBelow < endOffset
        ? new Result(log, head, trustedBelow, 0)
        : new Result(log, head, endOffset, log.firstUndecided());
  }

  /// A gap blocks appends only if producer state or leader epochs depend on its batches.
  private void restoreIncompleteSegments() throws IOException {
    long knownBelow = epochsLost ? 0 : Math.min(trustedBelow, log.snapshots.latest());
    for (Segment segment : log.segments.all()) {
      if (hasGap(segment)) {
        log.damage.add(
            segment,
            segment.corruption().ranges().stream()
                .filter(gap -> gap.nextOffset() > knownBelow && !log.damage.ranges().contains(gap))
                .toList());
      }
    }
    log.inventory.update();
    while (log.inventory.beginReindex() instanceof SegmentReindex reindex) {
      reindex.build();
      if (!reindex.finish()) {
        break;
      }
    }
  }

  private boolean hasGap(Segment segment) {
    return log.inventory.isIncomplete(segment.baseOffset()) && !segment.corruption().isEmpty();
  }

  /// A tiered log may begin before its first segment. Epochs and producers were durable up to that
  /// segment before it became the first, whatever recovery point was written down.
  private void findStart() throws IOException {
    finishLocalRetention();
    long first = log.segments.first().baseOffset();
    if (log.config().tier().enabled()) {
      log.offsets.onRecovered(stored.logStartOffset(), endOffset);
      trustedBelow = Math.max(trustedBelow, first);
      if (first > log.offsets.start()) {
        log.snapshots.renewSpare(first);
      }
    } else {
      log.offsets.onRecovered(Math.max(stored.logStartOffset(), first), endOffset);
      head.onStartFound();
    }
  }

  /// A spare snapshot shows where a tiered log was about to begin. A crash may have left some of
  /// the segments before it, and no snapshot of the producers before those.
  private void finishLocalRetention() throws IOException {
    long start = log.snapshots.latestSpare();
    if (log.config().tier().enabled() && log.segments.at(start) != null) {
      log.deleteNow(log.segments.removeFirst(log.segments.floor(start)));
      log.snapshots.deleteBelow(start);
      log.damage.dropBelow(start);
    }
  }

  private void readEpochs(boolean there) throws IOException {
    epochsLost = !there;
    try {
      log.replaceEpochs(there ? EpochFile.read(log.disk, log.dir()) : new LeaderEpochs());
    } catch (MalformedFileException e) {
      reports.rebuilt(log.dir().resolve(LogFiles.LEADER_EPOCHS), String.valueOf(e.getMessage()));
      epochsLost = true;
    }
  }

  /// Opens what has a `.log` file and removes indexes without one.
  private void openSegments(Set<String> names) throws IOException {
    boolean killed = stored.lastStop() == LastStop.KILLED;
    for (String name : names) {
      long offset = LogFiles.offsetOf(name);
      String suffix = LogFiles.suffixOf(name);
      switch (suffix) {
        case LogFiles.LOG -> log.segments.add(log.openSegment(names, offset, log.rollJitterMs()));
        case LogFiles.OFFSET_INDEX, LogFiles.TIME_INDEX, LogFiles.TRANSACTION_INDEX -> {
          if (!names.contains(LogFiles.name(offset, LogFiles.LOG))) {
            if (stored.lastStop() == LastStop.CLEAN) {
              reports.rebuilt(log.dir().resolve(name), "has no segment");
            }
            log.disk.delete(log.dir().resolve(name));
          }
        }
        case LogFiles.SPARE_SNAPSHOT -> log.snapshots.foundSpare(offset, killed);
        case LogFiles.SNAPSHOT -> log.snapshots.found(offset, killed);
        default -> {}
      }
    }
    listedEnd = log.inventory.load(names, stored);
    for (Segment segment : log.segments.all()) {
      if (segment.size() > 0 && lacksIndex(segment, names)) {
        rebuildIndexes(segment, "index file is missing");
      }
    }
  }

  private static boolean lacksIndex(Segment segment, Set<String> names) {
    return !names.contains(LogFiles.name(segment.baseOffset(), LogFiles.OFFSET_INDEX))
        || !names.contains(LogFiles.name(segment.baseOffset(), LogFiles.TIME_INDEX));
  }

  private void rebuildIndexes(Segment segment, String reason) throws IOException {
    indexesWereSound = false;
    reports.rebuilt(segment.path(LogFiles.OFFSET_INDEX), reason);
    segment.indexer().rebuildIndexes(log.config().indexIntervalBytes());
  }

  /// Takes the log as it is, when the node left cleanly and everything was durable up to the end.
  private boolean openCleanly() throws IOException {
    if (stored.lastStop() != LastStop.CLEAN) {
      return false;
    }
    Segment active = log.segments.active();
    long end;
    try {
      end = active.indexer().prepareAppends();
    } catch (CorruptIndexException e) {
      rebuildIndexes(active, String.valueOf(e.getMessage()));
      end = active.indexer().prepareAppends();
    }
    if (end != stored.recoveryPoint()) {
      // Left cleanly, yet with something behind the recovery point: damage that was found before.
      // Or with less than was there.
      return false;
    }
    endOffset = end;
    trustedBelow = end;
    openedCleanly = indexesWereSound;
    return true;
  }

  private void recoverTail() throws IOException {
    if (stored.lastStop() == LastStop.UNKNOWN || interrupted) {
      // Whoever deleted files here may have ended before that was durable.
      log.disk.syncDirectory(log.dir());
    }
    trustedBelow = Math.max(0, stored.recoveryPoint());
    if (stored.recoveryPoint() >= 0) {
      // The file may name epochs that were truncated since the last flush. The batches decide.
      log.epochs().truncateFromEnd(Math.max(trustedBelow, log.segments.first().baseOffset()));
    }
    // Also the segment that ends there: its indexes got their last entries behind that point.
    int index = log.segments.floorOrFirst(trustedBelow - 1);
    long next = -1;
    for (; index < log.segments.count(); index++) {
      Segment segment = log.segments.get(index);
      if (next >= 0
          && next != segment.baseOffset()
          && segment.baseOffset() > trustedBelow
          && gapIsLoss(next)) {
        dropFrom(index);
        break;
      }
      if (hasGap(segment)) {
        next = log.segments.get(index + 1).baseOffset();
        continue;
      }
      SegmentRecovery recovery = recover(segment, index);
      next = recovery.nextOffset();
      recovery
          .epochs()
          .forEach((epoch, start) -> {
            if (epoch > log.epochs().latestEpoch()) {
              log.epochs().assign(epoch, start);
            }
          });
      log.damage.add(segment, recovery.damage());
      if (recovery.wasCut()) {
        dropFrom(index + 1);
      }
      if (index + 1 < log.segments.count()) {
        segment.seal();
      }
    }
    endOffset = Math.max(next, log.segments.active().baseOffset());
    lacksPromised |= endOffset < trustedBelow;
    if (stored.lastStop() == LastStop.UNKNOWN || interrupted || endOffset < trustedBelow) {
      // A cut may not be durable, and what was cut must not come back behind new batches. After a
      // kill there is none, unless something in the folder says so: thousands of logs wait for the
      // device here.
      log.segments.active().sync();
    }
  }

  private SegmentRecovery recover(Segment segment, int index) throws IOException {
    try (ScanMemory.Loan memory = log.environment.recovery().lend()) {
      return recover(segment, index, memory.buffer());
    }
  }

  private SegmentRecovery recover(Segment segment, int index, ByteBuffer buffer)
      throws IOException {
    boolean last = index + 1 == log.segments.count();
    long limit = last ? Long.MAX_VALUE : log.segments.get(index + 1).baseOffset();
    if (stored.lastStop() == LastStop.KILLED && !isKafkas(segment)) {
      SegmentRecovery quick = recovery(segment, buffer);
      if (quick.runAsWritten(trustedBelow, limit)) {
        return quick;
      }
    }
    SegmentRecovery thorough = recovery(segment, buffer);
    boolean followed = !last && beginsWithBatch(log.segments.get(index + 1));
    thorough.run(trustedBelow, lastWrites(), followed, limit);
    return thorough;
  }

  private boolean isKafkas(Segment segment) throws IOException {
    return segment.hasPaddedIndexes(log.config().segmentIndexBytes());
  }

  private SegmentRecovery recovery(Segment segment, ByteBuffer buffer) {
    return new SegmentRecovery(segment, buffer, log.config().indexIntervalBytes());
  }

  /// After a power failure, where pages reach the device in any order, a batch that is not whole
  /// ends a log that promises nothing of what was not flushed, whatever follows it. A log that
  /// syncs before it acknowledges may have promised what lies behind, and so may any log as long as
  /// the machine ran on, or nobody knows what was flushed.
  private SegmentRecovery.Writes lastWrites() {
    if (stored.lastStop() != LastStop.UNKNOWN || lacksJournal) {
      return SegmentRecovery.Writes.RETURNED;
    }
    return stored.recoveryPoint() >= 0 && !wasSynced()
        ? SegmentRecovery.Writes.UNPROMISED
        : SegmentRecovery.Writes.LOST_UNLESS_SYNCED;
  }

  /// Whether the last process synced this log before it acknowledged. The settings alone do not
  /// tell: Kafka and release 0.8 cache writes by default, and then leave no journal.
  private boolean wasSynced() {
    return hadClaim
        || log.config().flushesEachAppend()
        || (log.config().syncsBeforeAck() && stored.journal() != JournalReplay.State.ABSENT);
  }

  /// Between two segments that were never flushed, offsets that are missing are the lost end of the
  /// first, or a whole segment. So they are where nobody knows what was flushed, unless they were
  /// compacted: what a power failure leaves of a flushed log has no gaps. Where Kafka wrote last,
  /// they may be what its cleaner took: it compacts above the recovery point that it has written
  /// down.
  private boolean gapIsLoss(long from) throws IOException {
    boolean unflushed =
        stored.recoveryPoint() >= 0
            || (stored.lastStop() == LastStop.UNKNOWN && from >= stored.compactedBelow());
    return unflushed && !(log.config().compact() && isKafkas(log.segments.active()));
  }

  private boolean beginsWithBatch(Segment segment) throws IOException {
    var scanner = segment.scan(0, 1 << 16, true);
    return scanner.next() && scanner.baseOffset() >= segment.baseOffset();
  }

  /// Durable when it returns: else the files could come back beside what is appended next.
  private void dropFrom(int index) throws IOException {
    log.deleteNow(log.segments.removeFrom(index));
  }

  /// Segments were lost from the folder while the log start offset survived: start again there.
  private void dropWhatStartPassed() throws IOException {
    if (stored.logStartOffset() > endOffset) {
      dropFrom(0);
      log.epochs().clear();
      log.damage.dropBelow(Long.MAX_VALUE);
      log.snapshots.deleteAbove(-1);
      addSegment(stored.logStartOffset());
      trustedBelow = endOffset;
    }
  }

  private void addSegment(long baseOffset) throws IOException {
    log.addSegment(baseOffset);
    endOffset = baseOffset;
    log.folder.onEntriesChanged();
  }
}

package io.millrace.log;

import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.ScanMemory;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentRecovery;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Brings producer state up to an offset: from the newest usable snapshot at or below, then by the
/// headers of the batches from there on. Without a snapshot it begins with the first batch in the
/// folder, not with the log start: a producer whose records were deleted before it heard that they
/// are stored sends them again. Also finds the aborted transactions again that a transaction index
/// may have lost.
final class ProducerRecovery {

  private final StoredLog log;
  private boolean opening;
  private long unflushedFrom = Long.MAX_VALUE;

  /// Sealed segments whose transaction index was written again. No later flush may come by them.
  private final Set<Segment> reindexed = new LinkedHashSet<>();

  ProducerRecovery(StoredLog log) {
    this.log = log;
  }

  /// Of a log that was just opened.
  ///
  /// @param trustedBelow snapshots and entries of transaction indexes above it are not believed
  /// @param unflushedFrom a crash may have left the snapshots from this offset on incomplete
  void run(long trustedBelow, long unflushedFrom) throws IOException {
    this.unflushedFrom = unflushedFrom;
    log.snapshots.deleteAbove(Math.min(trustedBelow, log.offsets.end()));
    removeStraySnapshots();
    opening = true;
    rebuild(trustedBelow);
  }

  /// Of a log that was cut: the state as of its new end.
  void afterTruncation() throws IOException {
    log.snapshots.deleteAbove(log.offsets.end());
    rebuild(log.offsets.end());
  }

  /// Of a log with batches that a start could not read.
  void afterRepair() throws IOException {
    rebuild(log.offsets.end());
  }

  private void rebuild(long believedBelow) throws IOException {
    log.withSoundIndexes(() -> {
      rebuildByIndexes(believedBelow);
      return believedBelow;
    });
  }

  private void rebuildByIndexes(long believedBelow) throws IOException {
    restore();
    long from = log.producers.endOffset();
    // What the indexes say of transactions is as old as the snapshot at least.
    long transactionsBelow = Math.min(believedBelow, from);
    for (int i = log.segments.floorOrFirst(transactionsBelow); i < log.segments.count(); i++) {
      log.segments.get(i).truncateAborted(transactionsBelow);
    }
    if (from < log.offsets.end()) {
      replayFrom(from, transactionsBelow);
    }
    for (Segment segment : reindexed) {
      for (DiskFile index : segment.indexFiles()) {
        index.sync();
      }
    }
    log.producers.onLogStartOffset(log.offsets.start());
    log.producers.endOffset(log.offsets.end());
  }

  private void replayFrom(long from, long transactionsBelow) throws IOException {
    for (int i = log.segments.floorOrFirst(from); i < log.segments.count(); i++) {
      maybeStageSnapshot(log.segments.get(i).baseOffset(), from);
      replay(log.segments.get(i), i, from, transactionsBelow);
      if (log.producers.endOffset() < log.offsets.start()) {
        // Among what was deleted there may be damage, which ends a walk.
        replay(log.segments.get(i), i, log.offsets.start(), transactionsBelow);
      }
    }
  }

  /// A crash may come between a roll and the flush that writes its snapshot.
  private void maybeStageSnapshot(long baseOffset, long from) throws IOException {
    boolean exact =
        (from == 0 || log.snapshots.has(from))
            && log.damage.isEmpty()
            && log.inventory.isComplete();
    if (opening && exact && baseOffset > from) {
      log.snapshots.pending().stage(baseOffset, log.producers);
      if (log.snapshots.pending().isOverfull()) {
        log.snapshots.pending().writeNow();
      }
    }
  }

  /// A snapshot below the first segment is of no use, since the batches in between are gone. Its
  /// sequences would refuse producers that went on, and its transactions would never end.
  private void restore() throws IOException {
    long first = log.segments.first().baseOffset();
    for (long offset = log.snapshots.latest(); offset >= first; offset = log.snapshots.latest()) {
      if (log.producers.restore(
          log.snapshots.read(offset),
          offset,
          log.clock.expiryMs(),
          log.environment.producerExpirationMs())) {
        return;
      }
      if (offset < unflushedFrom) {
        log.reports()
            .rebuilt(LogFiles.file(log.dir(), offset, LogFiles.SNAPSHOT), "damaged snapshot");
      }
      log.snapshots.delete(offset);
    }
    log.producers.reset(first);
  }

  private void replay(Segment segment, int index, long from, long transactionsBelow)
      throws IOException {
    try (ScanMemory.Loan memory = log.environment.recovery().lend()) {
      BatchScanner scanner = segment.scan(segment.search().before(from), memory.buffer(), false);
      replay(scanner, segment, index, from, transactionsBelow);
    }
  }

  private void replay(
      BatchScanner scanner, Segment segment, int index, long from, long transactionsBelow)
      throws IOException {
    boolean more = next(scanner, segment, index);
    while (more) {
      if (scanner.lastOffset() < from) {
        more = next(scanner, segment, index);
      } else if (isBelieved(scanner)) {
        note(segment, scanner, transactionsBelow);
        more = next(scanner, segment, index);
      } else if (opening) {
        more = goesOnBehindDamage(scanner, segment, index);
      } else {
        log.reports().suspected(log.dir(), scanner.baseOffset());
        more = next(scanner, segment, index);
      }
    }
  }

  /// What a header tells that was not to be expected is believed only with the checksum: bits of it
  /// that have flipped would fence a producer, or have its next batch refused, for good.
  private boolean isBelieved(BatchScanner scanner) throws IOException {
    return log.producers.expects(scanner.header(), scanner.at()) || scanner.holds();
  }

  private void note(Segment segment, BatchScanner scanner, long transactionsBelow)
      throws IOException {
    boolean marker =
        scanner.magic() >= 2
            && BatchHeader.isControl(scanner.header(), scanner.at())
            && BatchHeader.hasProducerId(scanner.header(), scanner.at());
    var bytes = marker ? scanner.whole() : scanner.header();
    AbortedTransaction aborted = log.producers.replay(bytes, scanner.at(), scanner.size());
    if (aborted != null && aborted.lastOffset() >= transactionsBelow) {
      segment.addAborted(aborted);
      if (segment != log.segments.active()) {
        reindexed.add(segment);
      }
    }
  }

  /// The next batch, also where the walk has come upon damage of which nobody knew.
  private boolean next(BatchScanner scanner, Segment segment, int index) throws IOException {
    return segment.corruption().next(scanner)
        || (opening
            && scanner.stop() != BatchScanner.Stop.END
            && goesOnBehindDamage(scanner, segment, index));
  }

  /// Finds the segment's first damage of which nobody knew yet, and goes on behind it.
  private boolean goesOnBehindDamage(BatchScanner scanner, Segment segment, int index)
      throws IOException {
    SegmentRecovery found;
    try (ScanMemory.Loan memory = log.environment.recovery().lend()) {
      found = new SegmentRecovery(segment, memory.buffer(), log.config().indexIntervalBytes());
      found.findDamage(log.endOffset(index));
    }
    if (found.damage().isEmpty()) {
      return false;
    }
    log.damage.add(segment, found.damage());
    scanner.seek(found.damage().getFirst().endPosition());
    return segment.corruption().next(scanner);
  }

  /// Keeps the snapshots at segment borders, and the newest of all. The others go when that one is
  /// known to be durable.
  private void removeStraySnapshots() {
    long latest = log.snapshots.latest();
    for (long offset : log.snapshots.offsets()) {
      if (offset != latest && log.segments.at(offset) == null) {
        log.snapshots.pending().supersede(List.of(offset));
      }
    }
  }
}

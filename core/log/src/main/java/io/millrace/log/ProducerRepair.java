package io.millrace.log;

import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.producer.ProducerTable;
import io.millrace.log.producer.SnapshotFiles;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.SegmentView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Producer state of a log that takes no appends, made anew in a table of its own: from the newest
/// usable snapshot, then by the headers of the batches behind it, as [ProducerRecovery] does for a
/// start. [#build] runs without the log's guard, all else under it.
final class ProducerRepair {

  private final StoredLog log;
  private final Path dir;
  private final int revision;
  private final long endOffset;
  private final long logStartOffset;
  private final long firstOffset;
  private final long nowMs;
  private final List<Long> snapshots;
  private final List<SegmentView> segments = new ArrayList<>();

  private final ProducerTable table = new ProducerTable();
  private final List<AbortedTransaction> aborted = new ArrayList<>();
  private final List<Long> suspected = new ArrayList<>();

  /// What the snapshot reflects that the table began with.
  private long from;

  ProducerRepair(StoredLog log) {
    this(log, log.offsets.end());
  }

  /// @param endOffset where a segment ends
  ProducerRepair(StoredLog log, long endOffset) {
    this(log, endOffset, log.snapshots.offsets().headSet(endOffset, true));
  }

  /// @param snapshots the offsets of those that the replay may start from, ascending
  ProducerRepair(StoredLog log, long endOffset, Collection<Long> snapshots) {
    this.log = log;
    this.dir = log.dir();
    this.revision = log.offsets.revision();
    this.endOffset = endOffset;
    this.logStartOffset = log.offsets.start();
    this.firstOffset = log.segments.first().baseOffset();
    this.nowMs = log.clock.expiryMs();
    this.snapshots = List.copyOf(snapshots);
    for (int i = 0; i < log.segments.count(); i++) {
      long end = log.endOffset(i);
      if (end <= endOffset) {
        segments.add(new SegmentView(log.disk, log.segments.get(i), end));
      }
    }
  }

  void build() throws IOException {
    restore();
    replayAll();
  }

  /// Builds the table only if the state at this offset is known.
  ///
  /// @return whether it was, and no batch was skipped
  boolean buildExactlyFrom(long offset) throws IOException {
    if (!restore() && offset > 0) {
      return false;
    }
    replayAll();
    return from == offset && suspected.isEmpty();
  }

  private void replayAll() throws IOException {
    from = table.endOffset();
    for (SegmentView segment : segments) {
      segment.walk(from, this::replay);
      if (table.endOffset() < logStartOffset) {
        // Among what was deleted there may be damage, which ends a walk.
        segment.walk(logStartOffset, this::replay);
      }
    }
  }

  /// Builds the table, for a snapshot of it.
  byte[] snapshot() throws IOException {
    build();
    return table.snapshot();
  }

  /// The transactions that [#build] has found aborted.
  List<AbortedTransaction> aborted() {
    return aborted;
  }

  /// @return whether a snapshot was usable
  private boolean restore() throws IOException {
    for (long offset : snapshots.reversed()) {
      byte[] content = SnapshotFiles.read(log.disk, dir, offset);
      if (table.restore(content, offset, nowMs, log.environment.producerExpirationMs())) {
        return true;
      }
    }
    table.reset(firstOffset);
    return false;
  }

  /// What a header tells that was not to be expected is believed only with the checksum.
  private void replay(BatchScanner batch) throws IOException {
    if (!table.expects(batch.header(), batch.at()) && !batch.holds()) {
      suspected.add(batch.baseOffset());
      return;
    }
    boolean marker =
        batch.magic() >= 2
            && BatchHeader.isControl(batch.header(), batch.at())
            && BatchHeader.hasProducerId(batch.header(), batch.at());
    var bytes = marker ? batch.whole() : batch.header();
    AbortedTransaction found = table.replay(bytes, batch.at(), batch.size());
    if (found != null) {
      aborted.add(found);
    }
  }

  /// Lets the table take the place of the log's.
  ///
  /// @return false where the log has changed meanwhile, and its producers are as they were
  boolean finish() throws IOException {
    if (log.isClosed() || log.offsets.revision() != revision || log.offsets.end() != endOffset) {
      return false;
    }
    for (int i = log.segments.floorOrFirst(from); i < log.segments.count(); i++) {
      log.segments.get(i).truncateAborted(from);
    }
    for (AbortedTransaction one : aborted) {
      log.segments.get(log.segments.floorOrFirst(one.lastOffset())).addAborted(one);
    }
    log.producers.takeOver(table);
    log.producers.onLogStartOffset(log.offsets.start());
    log.producers.endOffset(log.offsets.end());
    suspected.forEach(offset -> log.reports().suspected(log.dir(), offset));
    return true;
  }
}

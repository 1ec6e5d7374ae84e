package io.millrace.log.compact;

import io.millrace.log.Compactable;
import io.millrace.log.Compactable.LastBatch;
import io.millrace.log.Compactable.Workshop;
import io.millrace.log.CompactionRange;
import io.millrace.log.budget.DirectorySpace;
import io.millrace.log.config.CompactionConfig;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.BatchScanner;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.CompactionSource;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.Invariant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Compacts one log, a piece at a time, on workers.
///
/// ```
///  MAPPING  where each key of the dirty segments was written last, and expired tombstones
///     |     all read, or no room for more keys
///  WRITING  groups of segments anew, from the first on, each group exchanged for one segment
///     |     all below what is mapped
///  OVER
/// ```
///
/// Whatever goes wrong before a group is exchanged leaves the log as it is: what does not hold its
/// checksum is looked at by the scrub, and the log compacted another time.
final class LogCompaction {

  private static final int BUFFER_BYTES = 1 << 16;
  private static final int PAGE_BYTES = 1 << 12;

  /// A step also ends when it has decompressed so many times its bytes.
  private static final int STEP_EXPANSION = 16;

  private enum Phase {
    MAPPING,
    WRITING,
    OVER
  }

  private final OwnedLog target;
  private final CompactionHost host;
  private final long nowMs;
  private final KeyTables tables;

  private Phase phase = Phase.MAPPING;
  private @Nullable CompactionRange range;
  private List<CompactionSource> sources = List.of();

  private Map<Long, LastBatch> lastBatches = Map.of();
  private @Nullable CompactionPass pass;
  private CompactionPass.@Nullable Rewriter rewriter;

  /// Of the log, when the sources were planned.
  private int cuts;

  /// The next source to read.
  private int next;

  private boolean progressed;

  private @Nullable DiskFile file;
  private @Nullable BatchScanner scanner;
  private @Nullable SegmentWriter writer;

  LogCompaction(OwnedLog target, CompactionHost host, long nowMs, KeyTables tables) {
    this.target = target;
    this.host = host;
    this.nowMs = nowMs;
    this.tables = tables;
  }

  /// Reads about `bytes` and writes what stays of them. Blocks.
  ///
  /// @return bytes read; -1 when it is over
  int step(int bytes) throws IOException {
    boolean going = false;
    try {
      int read = phase == Phase.OVER ? -1 : proceed(bytes);
      going = read >= 0;
      return read;
    } finally {
      if (!going) {
        end();
      }
    }
  }

  private int proceed(int bytes) throws IOException {
    if (range == null && !begin()) {
      return -1;
    }
    target.hosted().log().usage().requireSpace(DirectorySpace.Priority.INTERNAL);
    int read = 0;
    long decompressedBefore = decompressedBytes();
    while (read < bytes
        && decompressedBytes() - decompressedBefore < (long) bytes * STEP_EXPANSION) {
      BatchScanner batches = batches();
      if (batches == null) {
        if (phase == Phase.MAPPING
            && (pass().mappedBelow() > dirtyFrom() || pass().hasMappedTombstone())) {
          beginWriting();
          continue;
        }
        return finish() && read > 0 ? read : -1;
      }
      if (!batches.next()) {
        if (batches.stop() != BatchScanner.Stop.END) {
          return suspect();
        }
        if (!endSource()) {
          return -1;
        }
        continue;
      }
      read +=
          isReadingHeaders() && !pass().isMapped(batches)
              ? Math.min(batches.size(), PAGE_BYTES)
              : batches.size();
      if (phase == Phase.WRITING) {
        write(batches);
      } else if (isReadingHeaders() && pass().isMapped(batches) && !batches.holds()) {
        return suspect();
      } else if (!pass().map(batches)) {
        next = sources.size();
        closeSource();
      }
    }
    return read;
  }

  private int suspect() {
    host.suspect(target.hosted().partition(), sources.get(next).baseOffset());
    return -1;
  }

  /// Mapping needs few batches of a segment that was compacted before.
  private boolean isReadingHeaders() {
    return phase == Phase.MAPPING && sources.get(next).limitOffset() <= dirtyFrom();
  }

  private long decompressedBytes() {
    return pass().decompressedBytes() + (rewriter == null ? 0 : rewriter.decompressedBytes());
  }

  /// Whether it has moved the offset below which the log is compacted.
  boolean hasProgressed() {
    return progressed;
  }

  private CompactionPass pass() {
    return Invariant.present(pass, "a pass that has begun");
  }

  private long dirtyFrom() {
    return range == null ? 0 : range.dirtyFrom();
  }

  /// Takes down what is to be done; false where there is nothing.
  private boolean begin() throws IOException {
    return target.test(log -> {
      CompactionRange now = log.compactable().range(nowMs, target.owner().highWatermark());
      range = now;
      sources = log.compactable().sources(now);
      pass =
          new CompactionPass(
              target.hosted().partition(),
              now.dirtyFrom(),
              nowMs,
              log.compactable().aborted(now),
              tables);
      pass.keepMemberRecords(log.compactable().keepsMemberRecords());
      lastBatches = log.compactable().lastBatches();
      cuts = log.truncations();
      return now.dirtyBytes() > 0 || log.compactable().hasOverdueTombstones(now, nowMs);
    });
  }

  /// Of the segment that is read now; null behind the last one.
  private @Nullable BatchScanner batches() throws IOException {
    while (scanner == null && next < sources.size()) {
      CompactionSource source = sources.get(next);
      if (phase == Phase.WRITING && writer == null && !beginGroup()) {
        return null;
      }
      file = target.compute(log -> log.compactable().open(source));
      if (file == null) {
        phase = Phase.OVER;
        return null;
      }
      scanner = new BatchScanner(file, 0, source.size(), BUFFER_BYTES, !isReadingHeaders());
    }
    return scanner;
  }

  private void beginWriting() throws IOException {
    phase = Phase.WRITING;
    closeSource();
    next = 0;
    sources =
        sources.stream().filter(source -> source.baseOffset() < pass().mappedBelow()).toList();
    // A start that finds gaps between segments behind the point that is written down takes them for
    // losses; old batches (magic 0 and 1), of which no header can stay, leave some.
    host.storeRecoveryPoint(target.hosted(), Invariant.present(range, "a planned range").end() + 1);
  }

  /// Begins the segment in which the next sources are put together.
  private boolean beginGroup() throws IOException {
    writer =
        target.compute(log -> {
          LogConfig config = log.config();
          List<CompactionSource> group = group(config);
          var segment = log.compactable().begin(Workshop.COMPACTION, group.getFirst().baseOffset());
          if (segment == null) {
            return null;
          }
          if (rewriter == null) {
            rewriter = pass().rewriter(config.compaction().tombstoneMs(), lastBatches);
          }
          return new SegmentWriter(segment, group, rewriter, config.indexIntervalBytes(), cuts);
        });
    if (writer == null) {
      phase = Phase.OVER;
    }
    return writer != null;
  }

  /// As many of the next sources as fit into one segment, were nothing taken out.
  private List<CompactionSource> group(LogConfig config) {
    List<CompactionSource> group = new ArrayList<>();
    long base = sources.get(next).baseOffset();
    long size = 0;
    long indexBytes = 0;
    for (CompactionSource source : sources.subList(next, sources.size())) {
      size += source.size();
      indexBytes += source.indexBytes();
      boolean fits =
          size <= config.segmentBytes()
              && indexBytes <= config.segmentIndexBytes()
              && source.limitOffset() - base <= Integer.MAX_VALUE;
      if (!fits && !group.isEmpty()) {
        break;
      }
      group.add(source);
    }
    return group;
  }

  private void write(BatchScanner batches) throws IOException {
    SegmentWriter to = writer;
    if (to != null) {
      boolean last =
          batches.position() + batches.size() == sources.get(next).size()
              && sources.get(next).equals(to.sources().getLast());
      to.write(batches, last);
    }
  }

  /// @return false where the log has changed, and nothing is to be gained
  private boolean endSource() throws IOException {
    CompactionSource done = sources.get(next);
    closeSource();
    next++;
    SegmentWriter to = writer;
    if (to == null || !done.equals(to.sources().getLast())) {
      return true;
    }
    writer = null;
    return to.finish(target, host);
  }

  /// All that is mapped has been written.
  private boolean finish() throws IOException {
    if (phase != Phase.OVER) {
      target.guarded(log -> {
        if (log.truncations() == cuts) {
          complete(log.compactable(), log.config().compaction());
        }
      });
    }
    phase = Phase.OVER;
    return true;
  }

  private void complete(Compactable log, CompactionConfig config) {
    log.onDeleteHorizon(pass().nextHorizonMs(config.tombstoneMs()));
    if (phase == Phase.WRITING) {
      progressed = pass().mappedBelow() != log.firstDirtyOffset();
      log.onPassCompleted(pass().mappedBelow());
      if (config.hasMaxLag() && pass().hasMappedTombstone()) {
        host.eraseJournal(target.hosted().directory());
      }
    }
  }

  private void closeSource() {
    if (file != null) {
      file.release();
    }
    file = null;
    scanner = null;
  }

  private void end() throws IOException {
    phase = Phase.OVER;
    closeSource();
    if (pass != null) {
      pass.release();
    }
    SegmentWriter left = writer;
    if (left != null) {
      writer = null;
      left.discard(target);
    }
  }
}

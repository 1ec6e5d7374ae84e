package io.millrace.log;

import io.millrace.log.Compactable.Workshop;
import io.millrace.log.format.LogFiles;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.Segment;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compares a sealed segment's transaction index, which has no checksum, with a replay of its
/// batches. Their checksums must have been verified. [#isWrong] runs without the log's guard.
public final class AbortIndexCheck {
  private final StoredLog log;
  private final Segment segment;
  private final int revision;
  private final int entries;
  private final List<AbortedTransaction> stored = new ArrayList<>();
  private final ProducerRepair replay;

  private AbortIndexCheck(StoredLog log, Segment segment, ProducerRepair replay)
      throws IOException {
    this.log = log;
    this.segment = segment;
    this.revision = log.offsets.revision();
    this.entries = segment.abortedCount();
    this.replay = replay;
    segment.collectAborted(0, Long.MAX_VALUE, stored);
  }

  /// Null unless a replay gives the original entries. After a compaction it does not.
  static @Nullable AbortIndexCheck begin(
      StoredLog log, Segment segment, long endOffset, long compactedBelow) throws IOException {
    long base = segment.baseOffset();
    boolean replayable =
        segment.abortedCount() > 0
            && !log.config().compact()
            && base >= Math.max(compactedBelow, log.offsets.start())
            && segment.corruption().isEmpty()
            && log.damage.isEmpty()
            && log.inventory.isComplete()
            && (base == 0 || log.snapshots.has(base));
    return replayable
        ? new AbortIndexCheck(
            log, segment, new ProducerRepair(log, endOffset, base == 0 ? List.of() : List.of(base)))
        : null;
  }

  /// Blocks.
  public boolean isWrong() throws IOException {
    try {
      return replay.buildExactlyFrom(segment.baseOffset())
          && replay.aborted().size() == entries
          && !replay.aborted().equals(stored);
    } catch (NoSuchFileException _) {
      // Retention has deleted the segment in the meantime.
      return false;
    }
  }

  /// Begins to replace the index with the replayed entries; null if the log has changed.
  public @Nullable IndexRepair beginRepair() throws IOException {
    IndexRepair repair =
        !log.isClosed()
                && log.offsets.revision() == revision
                && log.segments.at(segment.baseOffset()) == segment
            ? IndexRepair.begin(log, segment, Workshop.INDEXES)
            : null;
    if (repair != null) {
      log.reports().rebuilt(segment.path(LogFiles.TRANSACTION_INDEX), "does not match the markers");
      for (AbortedTransaction aborted : replay.aborted()) {
        repair.addAborted(aborted);
      }
    }
    return repair;
  }
}

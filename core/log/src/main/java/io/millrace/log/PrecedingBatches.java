package io.millrace.log;

import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentSearch;
import io.millrace.log.tier.RemoteRead;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Walks back from the result of a [TimestampSearch], to batches that it may have skipped because
/// of a max timestamp that is too low ([BatchHeader#mayLackMaxTimestamp]). Under the log's guard.
///
/// Nothing marks such batches, and reading all that could be one would make every search as slow as
/// a full scan. Timestamps are roughly in order, so the walk ends after [#MAX_STEPS] batches.
final class PrecedingBatches {

  private static final int MAX_STEPS = 16;

  private final ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);

  /// The base offset of the last batch that was visited.
  private long before;

  /// Grows while the walk crosses a gap that compaction has left.
  private long distance = 1;

  private int steps;
  private boolean afterSuspect;
  private boolean waiting;

  /// @param suspect whether the batch at `offset` may lack its max timestamp. Only then is the
  ///   preceding batch fetched from remote storage
  PrecedingBatches(long offset, boolean suspect) {
    this.before = offset;
    this.afterSuspect = suspect;
  }

  /// Whether [#next] must be called again when remote storage has responded.
  boolean isWaiting() {
    return waiting;
  }

  /// The next batch to read, which the caller releases; null if there is none.
  @Nullable FileSlice next(StoredLog log, TimestampSearch.@Nullable Remote remote)
      throws IOException {
    waiting = false;
    while (steps < MAX_STEPS && before > log.offsets.start()) {
      long offset = Math.max(log.offsets.start(), before - distance);
      FileSlice batch =
          offset < log.localStartOffset() ? remote(remote, offset) : local(log, offset);
      if (waiting) {
        return null;
      }
      steps++;
      distance *= 2;
      boolean wanted = false;
      try {
        wanted = batch != null && visit(batch);
        if (wanted) {
          return batch;
        }
      } finally {
        if (batch != null && !wanted) {
          batch.release();
        }
      }
    }
    return null;
  }

  private boolean visit(FileSlice batch) throws IOException {
    header.clear();
    while (header.hasRemaining()
        && batch.file().read(header, batch.position() + header.position()) > 0) {}
    if (header.hasRemaining() || BatchHeader.baseOffset(header, 0) >= before) {
      return false;
    }
    before = BatchHeader.baseOffset(header, 0);
    distance = 1;
    afterSuspect = BatchHeader.mayLackMaxTimestamp(header, 0);
    return afterSuspect;
  }

  private static @Nullable FileSlice local(StoredLog log, long offset) throws IOException {
    Segment segment = log.segments.get(log.segments.floor(offset));
    try {
      if (segment.corruption().isEmpty()
          && segment.search().find(offset) instanceof SegmentSearch.Found found) {
        DiskFile file = segment.file();
        file.retain();
        return new FileSlice(file, found.position(), found.size());
      }
    } catch (DamagedBatchException _) {
      // Corruption before the result does not fail a search.
    }
    return null;
  }

  private @Nullable FileSlice remote(TimestampSearch.@Nullable Remote remote, long offset) {
    if (remote == null || !afterSuspect) {
      return null;
    }
    RemoteRead read = remote.batchAtOrAfter(0, offset, before);
    waiting = read == RemoteRead.None.LOADING;
    return read instanceof RemoteRead.Batches batches ? batches.slice() : null;
  }
}

package io.millrace.directories.scrub;

import io.millrace.log.ScrubView;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.ScanMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Goes through one log, or a part of it, a piece at a time: what is flushed and committed. What is
/// not flushed has not reached the device, and what is not committed may yet be cut.
///
/// ```
///  at a segment's beginning --a piece--> within it --its end--> at the next one's
///  within it --the log was cut meanwhile--> at its beginning
/// ```
final class LogScrub {

  private final OwnedLog target;
  private final ScrubFigures figures;
  private final ScrubListener listener;
  private final ScanMemory memory;

  private final long fromOffset;

  /// Whether somebody suspects what lies at `fromOffset`.
  private final boolean suspected;

  /// The log end at the first step. Producers may write faster than the scrub reads.
  private long endOffset = Long.MAX_VALUE;

  private boolean includesUnflushed;
  private boolean begun;
  private long bytesRead;
  private long segment;
  private int position;
  private long next;
  private int epoch = -1;
  private int revision = -1;

  private LogScrub(
      OwnedLog target,
      long fromOffset,
      boolean suspected,
      ScrubFigures figures,
      ScrubListener listener,
      ScanMemory memory) {
    this.target = target;
    this.fromOffset = fromOffset;
    this.segment = fromOffset;
    this.suspected = suspected;
    this.figures = figures;
    this.listener = listener;
    this.memory = memory;
  }

  /// From the segment with this offset to the end of the log.
  static LogScrub from(
      OwnedLog target,
      long offset,
      ScrubFigures figures,
      ScrubListener listener,
      ScanMemory memory) {
    return new LogScrub(target, offset, false, figures, listener, memory);
  }

  /// An operator expects a requested pass to cover all records that consumers can read.
  void includeUnflushed() {
    includesUnflushed = true;
  }

  /// The base offset of the segment in progress.
  long segment() {
    return segment;
  }

  long bytesRead() {
    return bytesRead;
  }

  /// From the last indexed batch at or below an offset that somebody suspects on.
  static LogScrub suspected(
      OwnedLog target,
      long offset,
      ScrubFigures figures,
      ScrubListener listener,
      ScanMemory memory) {
    return new LogScrub(target, offset, true, figures, listener, memory);
  }

  /// Reads about `bytes`, and at least up to the suspected offset. Blocks.
  void check(int bytes) throws IOException {
    int read;
    do {
      read = step(bytes);
    } while (read > 0 && next <= fromOffset);
  }

  /// Reads about `bytes`. Blocks.
  ///
  /// @return bytes read, -1 when nothing is left
  int step(int bytes) throws IOException {
    ScrubView view = view();
    if (view == null) {
      return -1;
    }
    try (ScanMemory.Loan loan = memory.lend()) {
      if (!begun || view.revision() != revision || view.baseOffset() != segment) {
        begin(view);
      }
      return read(view, bytes, loan.buffer());
    } finally {
      view.file().release();
    }
  }

  private @Nullable ScrubView view() throws IOException {
    return target.compute(log -> {
      endOffset = Math.min(endOffset, log.logEndOffset());
      return log.repairs().scrubView(Math.max(segment, log.firstSegmentOffset()));
    });
  }

  private void begin(ScrubView view) throws IOException {
    begun = true;
    segment = view.baseOffset();
    revision = view.revision();
    position = 0;
    next = segment;
    epoch = view.epochBefore();
    if (suspected) {
      seekSoundBatch(view);
    } else {
      mendIndexes(view);
    }
  }

  /// Only a sound batch before it tells where a corrupt range begins. Steps back until one is
  /// indexed.
  private void seekSoundBatch(ScrubView view) throws IOException {
    for (long back = 0; fromOffset - back > segment; back = 2 * back + 1) {
      long offset = fromOffset - back;
      int tried = position;
      target.guarded(log -> position = log.indexedBefore(offset));
      if (position > 0 && position != tried && isSoundAt(view, position)) {
        epoch = -1;
        return;
      }
    }
    position = 0;
  }

  /// The active segment's indexes are in use, and errors in them are met there.
  private void mendIndexes(ScrubView view) throws IOException {
    if (view.sealed() && IndexMending.run(target, view)) {
      figures.onIndexMended();
    }
  }

  private boolean isSoundAt(ScrubView view, int at) throws IOException {
    try (ScanMemory.Loan loan = memory.lend()) {
      return new SegmentScrub(view, at, segment, -1, loan.buffer()).run(at + 1, Long.MAX_VALUE)
          == null;
    }
  }

  private int read(ScrubView view, int bytes, ByteBuffer buffer) throws IOException {
    long end =
        Math.min(
            includesUnflushed ? Math.max(endOffset, view.flushedOffset()) : view.flushedOffset(),
            target.owner().highWatermark());
    int from = position;
    int limit = (int) Math.min(view.size(), (long) from + bytes);
    SegmentScrub scrub = new SegmentScrub(view, from, next, epoch, buffer);
    List<CorruptRange> found = new ArrayList<>();
    while (!scrub.atEnd() && scrub.position() < limit && scrub.next() < end) {
      CorruptRange range = scrub.run(limit, end);
      if (range != null
          && (!isDeleted(view, range) || obstructsLogStart(view, range))
          && isStillCorrupt(view, range, scrub.epoch(), end)) {
        found.add(range);
      }
    }
    bytesRead += scrub.position() - from;
    figures.onRead(scrub.batches(), scrub.position() - from);
    for (CorruptRange range : found) {
      report(view, range);
    }
    if (!suspected && scrub.atEnd() && view.sealed() && IndexMending.checkAborts(target, view)) {
      figures.onIndexMended();
    }
    position = scrub.position();
    next = scrub.next();
    epoch = scrub.epoch();
    if (next >= Math.min(end, endOffset) || (scrub.atEnd() && !view.sealed())) {
      return -1;
    }
    int read = position - from;
    if (scrub.atEnd()) {
      segment = view.limitOffset();
      begun = false;
    }
    return read;
  }

  private static boolean isDeleted(ScrubView view, CorruptRange range) {
    return range.nextOffset() <= view.logStartOffset();
  }

  private boolean obstructsLogStart(ScrubView view, CorruptRange range) throws IOException {
    return target.test(log -> log.repairs().obstructsLogStart(view, range));
  }

  /// A second look: it may have been repaired meanwhile, or read wrongly.
  private boolean isStillCorrupt(ScrubView view, CorruptRange range, int epoch, long end)
      throws IOException {
    try (ScanMemory.Loan loan = memory.lend()) {
      SegmentScrub again =
          new SegmentScrub(view, range.position(), range.firstOffset(), epoch, loan.buffer());
      return range.equals(again.run(view.size(), end));
    }
  }

  private void report(ScrubView view, CorruptRange range) throws IOException {
    CorruptRange noted =
        target.compute(log -> {
          int before = log.corruption().size();
          CorruptRange known = log.repairs().note(view, range);
          if (log.corruption().size() > before) {
            figures.onCorrupt();
          }
          return known;
        });
    if (noted != null) {
      // They may have ended there.
      mendIndexes(view);
      if (!isDeleted(view, noted)) {
        listener.onCorruption(target.hosted().partition(), noted);
      }
    }
  }
}

package io.millrace.log;

import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.CorruptIndexException;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.segment.IncompleteSegmentException;
import io.millrace.log.segment.RecentBatches;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentSearch;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.FileSlice;
import io.millrace.runtime.ShortageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Turns offsets into slices of segment files.
final class LogReader {

  private static final LogRead REMOTE =
      new LogRead.Refused(Errors.OFFSET_MOVED_TO_TIERED_STORAGE, "The offset is in remote storage");

  private final StoredLog log;
  private final TailRead tail = new TailRead();

  LogReader(StoredLog log) {
    this.log = log;
  }

  LogRead read(long startOffset, int maxBytes, long maxOffsetExclusive, boolean minOneBatch) {
    if (log.isClosed()) {
      return new LogRead.Refused(Errors.KAFKA_STORAGE_ERROR, "The log is closed");
    }
    if (startOffset < log.offsets.start() || startOffset > log.offsets.end()) {
      return new LogRead.Refused(
          Errors.OFFSET_OUT_OF_RANGE,
          "Received request for offset "
              + startOffset
              + ", but the log has "
              + log.offsets.start()
              + " to "
              + log.offsets.end());
    }
    if (startOffset < log.segments.first().baseOffset()) {
      return REMOTE;
    }
    long end = Math.min(maxOffsetExclusive, log.offsets.end());
    if (startOffset >= end) {
      return LogRead.EMPTY;
    }
    if (readTail(startOffset, maxBytes, end, tail)) {
      return new LogRead.Data(
          new FileSlice(tail.file(), tail.position(), tail.length(), true), false);
    }
    log.usage.markActive();
    try {
      LogRead found = log.forReader(() -> find(startOffset, maxBytes, end, minOneBatch));
      return found == null ? LogRead.EMPTY : found;
    } catch (CorruptIndexException e) {
      return new LogRead.Refused(Errors.KAFKA_STORAGE_ERROR, e.getMessage() + ". Try again later");
    } catch (DamagedBatchException e) {
      // The disk is sound, and so are the other logs on it.
      log.reports().suspected(log.dir(), startOffset);
      return new LogRead.Refused(Errors.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage()));
    } catch (ShortageException e) {
      return new LogRead.Failed(e);
    } catch (IOException e) {
      return log.inventory.explainsFailure(startOffset)
          ? new LogRead.Refused(Errors.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage()))
          : new LogRead.Failed(e);
    }
  }

  boolean readTail(long startOffset, int maxBytes, long maxOffsetExclusive, TailRead into) {
    Segment active = log.segments.active();
    RecentBatches recent = active.recent();
    int first = recent.indexOf(startOffset);
    if (first < 0
        || log.isClosed()
        || startOffset < log.offsets.start()
        || !active.corruption().isEmpty()) {
      return false;
    }
    int end = active.size();
    long nextOffset = log.offsets.end();
    if (maxOffsetExclusive < nextOffset) {
      int excluded = recent.indexOf(maxOffsetExclusive);
      if (excluded <= first) {
        return false;
      }
      end = recent.position(excluded);
      nextOffset = recent.lastOffset(excluded - 1) + 1;
    }
    int position = recent.position(first);
    DiskFile file = end - position <= maxBytes ? active.retainIfRecent(position) : null;
    if (file == null) {
      return false;
    }
    log.usage.markActive();
    into.set(file, position, end - position, nextOffset);
    return true;
  }

  private @Nullable LogRead find(
      long startOffset, int maxBytes, long endOffset, boolean minOneBatch) throws IOException {
    for (int i = log.segments.floor(startOffset); i < log.segments.count(); i++) {
      Segment segment = log.segments.get(i);
      CorruptRange corrupt = segment.corruption().atOrBehind(startOffset);
      SegmentSearch.Found first = segment.search().find(startOffset);
      if (corrupt != null && (first == null || first.position() >= corrupt.position())) {
        return refusal(corrupt);
      }
      if (first == null) {
        // Compaction may leave nothing behind an offset in its segment.
        continue;
      }
      long limit = endPosition(segment, i, endOffset);
      if (corrupt != null) {
        limit = Math.min(limit, corrupt.position());
      }
      long readable = limit - first.position();
      if (readable <= 0) {
        return null;
      }
      if (maxBytes < first.size() && !minOneBatch) {
        // A part of a batch is of use only behind a whole one: clients take it alone for an error.
        return LogRead.FULL;
      }
      int length = (int) Math.min(readable, Math.max(maxBytes, first.size()));
      DiskFile file = segment.file();
      file.retain();
      boolean recent = segment.isRecent(first.position()) && !file.isIdle();
      boolean more = length < readable || endOffset > log.endOffset(i);
      return new LogRead.Data(new FileSlice(file, first.position(), length, recent), more);
    }
    return null;
  }

  long offsetAfter(long startOffset, FileSlice slice) throws IOException {
    for (int i = log.segments.floor(startOffset); i < log.segments.count(); i++) {
      Segment segment = log.segments.get(i);
      if (segment.file() == slice.file()) {
        try {
          return segment.search().offsetAfter(slice.position(), slice.position() + slice.length());
        } catch (CorruptIndexException e) {
          return -1; // The next lookup by offset has the index rebuilt.
        }
      }
    }
    return -1;
  }

  long upperBound(long startOffset, FileSlice slice) throws IOException {
    long hint = offsetAfter(startOffset, slice);
    if (hint <= startOffset) {
      return log.offsets.end();
    }
    // The reader's next fetch makes the same lookup, and finds it cached.
    Segment segment = log.segments.get(log.segments.floor(hint - 1));
    try {
      SegmentSearch.Found next = segment.search().find(hint);
      boolean confirmed =
          segment.file() == slice.file()
              && (next == null
                  || (long) next.position() + next.size() > slice.position() + slice.length());
      return confirmed ? hint : log.offsets.end();
    } catch (CorruptIndexException | DamagedBatchException _) {
      return log.offsets.end();
    }
  }

  /// While a replica may have a sound copy, readers are to ask again: the error is one that they
  /// take for a reason to look for another leader, and to go on. Else they are told the truth.
  private static LogRead refusal(CorruptRange corrupt) {
    return new LogRead.Refused(
        corrupt.lost() ? Errors.CORRUPT_MESSAGE : Errors.KAFKA_STORAGE_ERROR,
        "Offsets " + corrupt.firstOffset() + " to " + corrupt.nextOffset() + " are corrupt");
  }

  /// Position in the segment behind the last batch that ends below `endOffset`.
  private long endPosition(Segment segment, int index, long endOffset) throws IOException {
    if (endOffset >= log.endOffset(index)) {
      return segment.size();
    }
    CorruptRange corrupt = segment.corruption().atOrBehind(endOffset);
    SegmentSearch.Found end = segment.search().find(endOffset);
    int position = end == null ? segment.size() : end.position();
    return corrupt == null ? position : Math.min(position, corrupt.position());
  }

  List<AbortedTransaction> abortedTransactions(long startOffset, long endOffset)
      throws IOException {
    List<AbortedTransaction> found = null;
    for (int i = log.segments.floorOrFirst(startOffset); i < log.segments.count(); i++) {
      Segment segment = log.segments.get(i);
      log.inventory.requireTransactionIndex(segment);
      if (!segment.hasAborted()) {
        continue;
      }
      found = found != null ? found : new ArrayList<>();
      try {
        if (segment.collectAborted(startOffset, endOffset, found)) {
          break;
        }
      } catch (IOException e) {
        throw log.inventory.explainsFailure(startOffset)
            ? new IncompleteSegmentException(segment)
            : e;
      }
    }
    return found != null ? found : List.of();
  }
}

package io.millrace.log;

import io.millrace.log.codec.LargeBatches;
import io.millrace.log.codec.OldBatch;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.DamagedBatchException;
import io.millrace.log.segment.IncompleteSegmentException;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentSearch;
import io.millrace.log.tier.RemoteRead;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/// Looks for a record by its timestamp, in turns:
///
/// ```
///  LOCATING  [PartitionLog#locate], under the log's guard: headers lead to a batch
///     |  ^
///     v  |   that batch has no such record, or the log was cut meanwhile
///  READING   [#read], without the guard: the batch is loaded and opened
///     |
///     v      and the log was not cut meanwhile
///  OVER      [#found]
/// ```
///
/// A client chose what is in the batch, and opening it may take long. Before the search is over, it
/// reads [PrecedingBatches] in the same way.
public final class TimestampSearch {

  /// What may come out of all batches that a search opens. Headers that lie lead to many.
  private static final long MOST_CONTENT = 1L << 30;

  /// Of any record, for the largest of all.
  private static final long LARGEST = Long.MIN_VALUE;

  private final long targetMs;

  private boolean over;
  private OffsetTimestamp found = OffsetTimestamp.NONE;

  /// Thrown by [#read], for who knows what a failed disk means.
  private @Nullable IOException failure;

  /// No record below is of interest.
  private long fromOffset;

  private long logStartOffset;

  /// Of the log, when the batch was located.
  private int cuts = -1;

  private @Nullable FileSlice batch;
  private long spent;

  /// Set once the headers have led to a result, or to none.
  private @Nullable PrecedingBatches preceding;

  private @Nullable Remote remote;
  private boolean waiting;

  private TimestampSearch(long targetMs) {
    this.targetMs = targetMs;
  }

  /// For the first record at or above the log start offset with a timestamp at or after the target.
  public static TimestampSearch firstAtOrAfter(long targetMs) {
    return new TimestampSearch(targetMs);
  }

  /// For the first record among those with the largest timestamp.
  public static TimestampSearch largest() {
    return new TimestampSearch(LARGEST);
  }

  /// The part of a log that lies before its local start.
  @FunctionalInterface
  public interface Remote {
    /// The first batch in the range with a timestamp at or after the target. Does not wait.
    RemoteRead batchAtOrAfter(long targetMs, long fromOffset, long toOffset);
  }

  /// Has remote segments searched first. The largest timestamp is that of the local ones.
  public void include(Remote segments) {
    remote = segments;
  }

  /// Whether the search cannot go on before remote storage has answered.
  public boolean isWaiting() {
    return waiting;
  }

  /// What was found when the search is over; offset -1 where there is no such record.
  public OffsetTimestamp found() {
    return found;
  }

  /// Under the log's guard.
  ///
  /// @return whether the search is over; else the batch must be [#read]
  boolean locate(StoredLog log, int truncations) throws IOException {
    if (failure != null) {
      throw failure;
    }
    if (cuts != truncations) {
      cuts = truncations;
      over = false;
      fromOffset = 0;
      preceding = null;
      found = OffsetTimestamp.NONE;
    }
    if (!over) {
      logStartOffset = log.offsets.start();
      fromOffset = Math.max(fromOffset, logStartOffset);
      batch = log.forReader(() -> targetMs == LARGEST ? last(log) : next(log));
      over = batch == null && !waiting;
    }
    return over;
  }

  private @Nullable FileSlice next(StoredLog log) throws IOException {
    PrecedingBatches walk = preceding;
    if (walk == null) {
      FileSlice candidate = nextByHeaders(log);
      if (candidate != null || waiting) {
        return candidate;
      }
      walk = new PrecedingBatches(log.offsets.end(), false);
      preceding = walk;
    }
    FileSlice candidate = walk.next(log, remote);
    waiting = walk.isWaiting();
    return candidate;
  }

  private @Nullable FileSlice nextByHeaders(StoredLog log) throws IOException {
    waiting = false;
    if (remote != null && fromOffset < log.localStartOffset()) {
      RemoteRead read = remote.batchAtOrAfter(targetMs, fromOffset, log.localStartOffset());
      if (read instanceof RemoteRead.Batches batches) {
        return batches.slice();
      }
      waiting = read != RemoteRead.None.EXHAUSTED;
      if (waiting) {
        return null;
      }
    }
    int count = log.segments.count();
    for (int i = log.segments.floorOrFirst(fromOffset); i < count; i++) {
      Segment segment = log.segments.get(i);
      if (segment.maxTimestamp() < targetMs && mayHaveLostTarget(log, i)) {
        throw new IncompleteSegmentException(segment);
      }
      if (segment.maxTimestamp() >= targetMs) {
        SegmentSearch.Found candidate = segment.search().findTimestamp(targetMs, fromOffset);
        if (candidate != null) {
          return slice(segment, candidate);
        }
      }
    }
    return null;
  }

  private boolean mayHaveLostTarget(StoredLog log, int index) throws IOException {
    if (!log.inventory.isIncomplete(log.segments.get(index).baseOffset())
        || index + 1 == log.segments.count()) {
      return false;
    }
    long following = log.segments.get(index + 1).firstTimestamp();
    return following < 0 || following >= targetMs;
  }

  private static @Nullable FileSlice last(StoredLog log) throws IOException {
    Segment best = null;
    for (Segment segment : log.segments.all()) {
      if (segment.maxTimestamp() >= 0
          && (best == null || segment.maxTimestamp() > best.maxTimestamp())) {
        best = segment;
      }
    }
    SegmentSearch.Found candidate =
        best == null ? null : best.search().find(best.maxTimestampOffset());
    return best == null || candidate == null ? null : slice(best, candidate);
  }

  private static FileSlice slice(Segment segment, SegmentSearch.Found found) throws IOException {
    segment.file().retain();
    return new FileSlice(segment.file(), found.position(), found.size());
  }

  /// Opens the batch that was located. Blocks: on workers.
  public void read() {
    FileSlice located = batch;
    batch = null;
    if (located == null) {
      return;
    }
    try (LargeBatches.Turn _ = LargeBatches.await(located.length())) {
      read(located);
    } catch (UnreadableBatchException e) {
      onDamage(new DamagedBatchException(located.file().path(), located.position(), e));
    } catch (DamagedBatchException e) {
      onDamage(e);
    } catch (IOException e) {
      failure = e;
    } finally {
      located.release();
    }
  }

  /// A batch that its header has ruled out does not fail the search.
  private void onDamage(DamagedBatchException e) {
    if (preceding == null) {
      failure = e;
    }
  }

  private void read(FileSlice located) throws IOException, UnreadableBatchException {
    ByteBuffer bytes = ByteBuffer.allocate(located.length());
    while (bytes.hasRemaining()
        && located.file().read(bytes, located.position() + bytes.position()) > 0) {}
    if (bytes.hasRemaining() || !BatchHeader.holds(bytes, 0, bytes.capacity(), new CRC32C())) {
      throw new DamagedBatchException(located.file().path(), located.position());
    }
    bytes.clear();
    int epoch = BatchHeader.magic(bytes, 0) >= 2 ? BatchHeader.leaderEpoch(bytes, 0) : -1;
    if (targetMs == LARGEST) {
      found = largestIn(bytes, epoch);
      over = true;
      return;
    }
    OffsetTimestamp match = first(bytes, epoch, timestamp -> timestamp >= targetMs);
    if (match.offset() >= 0) {
      found = match;
      preceding =
          new PrecedingBatches(
              BatchHeader.baseOffset(bytes, 0), BatchHeader.mayLackMaxTimestamp(bytes, 0));
    } else if (preceding == null) {
      fromOffset = BatchHeader.lastOffset(bytes, 0) + 1;
      if (spent > MOST_CONTENT) {
        throw new DamagedBatchException(located.file().path(), located.position());
      }
    }
  }

  private OffsetTimestamp largestIn(ByteBuffer bytes, int epoch) throws UnreadableBatchException {
    long largest = maxTimestamp(bytes);
    if (BatchHeader.magic(bytes, 0) >= 2 && BatchHeader.isLogAppendTime(bytes, 0)) {
      return new OffsetTimestamp(BatchHeader.baseOffset(bytes, 0), largest, epoch);
    }
    OffsetTimestamp match = first(bytes, epoch, timestamp -> timestamp == largest);
    return match.offset() >= 0
        ? match
        : new OffsetTimestamp(BatchHeader.lastOffset(bytes, 0), largest, epoch);
  }

  private static long maxTimestamp(ByteBuffer bytes) throws UnreadableBatchException {
    if (!BatchHeader.mayLackMaxTimestamp(bytes, 0)) {
      return BatchHeader.maxTimestamp(bytes, 0);
    }
    try (RecordStream records = RecordStream.openStored(bytes)) {
      return records.maxTimestamp();
    }
  }

  private OffsetTimestamp first(ByteBuffer bytes, int epoch, LongPredicate wanted)
      throws UnreadableBatchException {
    // A log start within the batch does not count for the largest of all.
    long from = targetMs == LARGEST ? 0 : logStartOffset;
    if (BatchHeader.magic(bytes, 0) < 2) {
      for (Record record : OldBatch.records(bytes)) {
        if (record.offset() >= from && wanted.test(record.timestamp())) {
          return new OffsetTimestamp(record.offset(), record.timestamp(), epoch);
        }
      }
      return OffsetTimestamp.NONE;
    }
    try (RecordStream records = RecordStream.openStored(bytes)) {
      while (records.next()) {
        if (records.offset() >= from && wanted.test(records.timestamp())) {
          return new OffsetTimestamp(records.offset(), records.timestamp(), epoch);
        }
      }
      spent += records.bytesRead();
    }
    return OffsetTimestamp.NONE;
  }
}

package io.millrace.log;

import io.millrace.log.config.LogConfig;
import io.millrace.log.epoch.EpochsView;
import io.millrace.log.segment.AbortedTransaction;
import io.millrace.log.segment.CorruptRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Read-only access to a [PartitionLog], for features and request handlers. Valid only under the
/// log's guard.
public interface LogView {

  LogConfig config();

  /// The wall clock that this log uses for timestamps.
  long nowMs();

  /// First offset that readers may ask for.
  long logStartOffset();

  /// First offset that is read from disk. Only a tiered log has offsets before it.
  long localStartOffset();

  /// The offset that the next record gets.
  long logEndOffset();

  /// See [Compactable#compactedBelow].
  long compactedBelow();

  /// Up to where it is known which offsets the log has: its end, but where the last batches are
  /// damaged. Those may have had more offsets than the log counts, as long as a replica may know.
  long knownEnd();

  /// Base offset of the segment that appends go to.
  long activeSegmentBaseOffset();

  /// Bytes of all segments.
  long size();

  /// Leader epoch of the last batch or of the last `LeaderEpochs.assign`; -1 when there is none.
  int latestEpoch();

  /// Counts cuts: what was copied before one may be gone.
  int truncations();

  /// The partition's folder. Any thread.
  Path dir();

  /// Where the first file begins: at the local start, or below it.
  long firstSegmentOffset();

  /// What `recovery-point-offset-checkpoint` may say: everything below is durable, index files
  /// included, and recovery can begin here. Never above the recovery point, nor above damage, so
  /// that every start finds the damage again.
  long checkpointOffset();

  /// Damage that recovery found and left in place; while there is any, appends are refused. It is
  /// among what is [#corruption], and over when it is repaired, cut or deleted.
  List<CorruptRange> damage();

  /// What is left of the first damage; null when there is none. A replica acknowledges nothing from
  /// there on.
  @Nullable CorruptRange firstDamage();

  /// All that is known to be corrupt, in ascending order.
  List<CorruptRange> corruption();

  /// The segment at which the last check of `retention.ms` stopped for a future timestamp, if any.
  @Nullable FutureSegment futureSegment();

  EpochsView epochs();

  ProducersView producers();

  /// Whether this log is empty and the first of these batches spans its start: what a leader sends
  /// whose log was deleted up to the middle of a batch.
  boolean isSpannedBy(ByteBuffer bytes, int position, int length);

  /// Finds the batches from the one that holds `startOffset` on.
  ///
  /// @param maxBytes upper bound of the slice
  /// @param maxOffsetExclusive only batches below: high watermark, last stable offset or log end,
  ///   by who asks
  /// @param minOneBatch whether the first batch is given whole even when larger than `maxBytes`;
  ///   otherwise nothing is read where it does not fit
  LogRead read(long startOffset, int maxBytes, long maxOffsetExclusive, boolean minOneBatch);

  /// Aborted transactions that touch `[startOffset, endOffset)`, for read_committed fetches.
  List<AbortedTransaction> abortedTransactions(long startOffset, long endOffset) throws IOException;

  /// The first record with a timestamp at or after the target; offset -1 when there is none. May
  /// read a good part of one segment.
  default OffsetTimestamp searchTimestamp(long targetTimestampMs) throws IOException {
    return run(TimestampSearch.firstAtOrAfter(targetTimestampMs));
  }

  /// The record with the largest timestamp; offset -1 when the log has none.
  default OffsetTimestamp maxTimestamp() throws IOException {
    return run(TimestampSearch.largest());
  }

  /// Takes a search by time further.
  ///
  /// @return whether it is over; else [TimestampSearch#read] is due, which needs no guard
  /// @throws CorruptIndexException when an index is made anew, and the search is to begin again
  boolean locate(TimestampSearch search) throws IOException;

  private OffsetTimestamp run(TimestampSearch search) throws IOException {
    while (!locate(search)) {
      search.read();
    }
    return search.found();
  }
}

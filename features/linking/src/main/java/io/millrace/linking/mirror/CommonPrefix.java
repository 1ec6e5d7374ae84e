package io.millrace.linking.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Finds how far a compacted log is known to equal its source's: up to the last record that both
/// still have. Leader epochs do not show that, because a restored cluster reuses them. The search
/// goes backwards, in ranges of doubling size.
///
/// @param own reads batches from an offset on; none only if the log has no more
/// @param source the same for the source
/// @param startOffset the higher of the two log starts
record CommonPrefix(
    LongFunction<CompletableFuture<Records>> own,
    LongFunction<CompletableFuture<Records>> source,
    long startOffset) {
  private static final long NONE = Long.MAX_VALUE;

  /// @param unverified the first batch of data after the last match
  private record Result(boolean matched, long unverified) {}

  /// The base offset of the first batch of data that may differ; at most `limit`. Fails if the logs
  /// have different records at one offset.
  CompletableFuture<Long> endBelow(long limit) {
    return search(limit, 1, limit);
  }

  private CompletableFuture<Long> search(long to, long size, long unverified) {
    if (to <= startOffset) {
      return completedFuture(unverified);
    }
    long from = Math.max(startOffset, to - size);
    return compare(from, to, new Result(false, NONE))
        .thenCompose(result -> {
          long end = Math.min(unverified, result.unverified);
          return result.matched ? completedFuture(end) : search(from, 2 * size, end);
        });
  }

  private CompletableFuture<Result> compare(long from, long to, Result before) {
    if (from >= to) {
      return completedFuture(before);
    }
    return own.apply(from)
        .thenCompose(mine ->
            source
                .apply(from)
                .thenCompose(theirs -> {
                  long next = Math.min(to, Math.min(endOf(mine), endOf(theirs)));
                  return compare(next, to, match(mine, theirs, next, before));
                }));
  }

  private static Result match(Records mine, Records theirs, long end, Result before) {
    NavigableMap<Long, RecordBatch> originals = new TreeMap<>();
    theirs.batches().forEach(batch -> originals.put(batch.lastOffset(), batch));
    Result result = before;
    for (RecordBatch batch : mine.batches()) {
      if (batch.baseOffset() >= end) {
        break;
      }
      var original = originals.ceilingEntry(batch.baseOffset());
      if (original != null && shareRecord(batch, original.getValue())) {
        result = new Result(true, NONE);
      } else if (!batch.isControlBatch() && batch.iterator().hasNext()) {
        result = new Result(result.matched, Math.min(result.unverified, batch.baseOffset()));
      }
    }
    return result;
  }

  private static long endOf(Records batches) {
    long end = NONE;
    for (RecordBatch batch : batches.batches()) {
      end = batch.nextOffset();
    }
    return end;
  }

  private static boolean shareRecord(RecordBatch batch, RecordBatch original) {
    if (original.baseOffset() > batch.lastOffset()) {
      return false;
    }
    var mine = byOffset(batch);
    var theirs = byOffset(original);
    mine.keySet().retainAll(theirs.keySet());
    if (!theirs.entrySet().containsAll(mine.entrySet())) {
      throw new InvalidRequestException(LastBatchCheck.CONFLICT);
    }
    return !mine.isEmpty();
  }

  private static NavigableMap<Long, SimpleRecord> byOffset(RecordBatch batch) {
    NavigableMap<Long, SimpleRecord> records = new TreeMap<>();
    batch.forEach(record -> records.put(record.offset(), new SimpleRecord(record)));
    return records;
  }
}

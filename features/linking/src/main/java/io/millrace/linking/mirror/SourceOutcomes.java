package io.millrace.linking.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;

/// Finds out how the source has ended the transactions that are open at a divergence. A failover
/// writes their markers at that offset, before any new record.
///
/// The source lists an aborted transaction only until compaction removes it, and its current
/// `cleanup.policy` does not show whether that has happened. An unlisted ABORT marker is therefore
/// matched against the local log. If the markers may have been removed too, each transaction
/// without a COMMIT marker counts as aborted.
final class SourceOutcomes {
  private static final int FETCH_BYTES = 64 << 10;

  private final SourceLog source;
  private final long divergence;
  private final Map<Long, Long> aborted = new TreeMap<>();
  private final Set<Long> committed = new TreeSet<>();
  private final Set<Long> unlistedAborts = new TreeSet<>();
  private boolean sawGap;

  SourceOutcomes(SourceLog source, long divergence, long sourceStart) {
    this.source = source;
    this.divergence = divergence;
    this.sawGap = divergence < sourceStart;
  }

  /// The transactions that begin below the divergence and that the source has aborted at or above
  /// it: their first offsets by producer id.
  ///
  /// @param findOpen returns the same for all open transactions, by reading the whole local log
  CompletableFuture<Map<Long, Long>> findAborted(
      Supplier<CompletableFuture<Map<Long, Long>>> findOpen) {
    return (sawGap ? completedFuture(null) : fetchMarkers(divergence))
        .thenCompose(_ ->
            sawGap || !unlistedAborts.isEmpty()
                ? findOpen.get()
                : completedFuture(Map.<Long, Long>of()))
        .thenApply(open -> {
          open.forEach((producerId, firstOffset) -> {
            if (!committed.contains(producerId)
                && (sawGap || unlistedAborts.contains(producerId))) {
              aborted.put(producerId, firstOffset);
            }
          });
          return aborted;
        });
  }

  /// After [#findAborted]: whether the producer's abort is certain, and not presumed from a gap.
  boolean provesAbort(long producerId) {
    return !sawGap && aborted.containsKey(producerId);
  }

  private CompletableFuture<Void> fetchMarkers(long offset) {
    return source
        .fetch(offset, FETCH_BYTES, IsolationLevel.READ_COMMITTED)
        .thenCompose(fetched -> onFetched(offset, fetched));
  }

  private CompletableFuture<Void> onFetched(long offset, PartitionData fetched) {
    if (fetched.abortedTransactions() != null) {
      fetched.abortedTransactions().stream()
          .filter(it -> it.firstOffset() < divergence)
          .forEach(it -> aborted.put(it.producerId(), it.firstOffset()));
    }
    long next = offset;
    for (RecordBatch batch : FetchResponse.recordsOrFail(fetched).batches()) {
      sawGap |= batch.baseOffset() > next;
      if (!batch.isControlBatch()) {
        return completedFuture(null);
      }
      var markers = batch.iterator();
      if (markers.hasNext()
          && ControlRecordType.parse(markers.next().key()) == ControlRecordType.COMMIT) {
        committed.add(batch.producerId());
      } else if (!aborted.containsKey(batch.producerId())) {
        unlistedAborts.add(batch.producerId());
      }
      next = batch.nextOffset();
    }
    if (next == fetched.lastStableOffset()) {
      return completedFuture(null);
    }
    if (next == offset) {
      throw Errors.OFFSET_NOT_AVAILABLE.exception(
          "The source has not yet ended the transactions below offset " + divergence + ".");
    }
    return fetchMarkers(next);
  }
}

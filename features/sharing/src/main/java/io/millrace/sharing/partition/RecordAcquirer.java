package io.millrace.sharing.partition;

import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReadRequest;
import io.millrace.replication.partition.ReadResult;
import io.millrace.runtime.FileSlice;
import io.millrace.runtime.budget.Charge;
import io.millrace.sharing.ShareLimits;
import io.millrace.sharing.window.DeliveryWindow;
import io.millrace.sharing.window.FetchBudget;
import io.millrace.sharing.window.ShareSettings;
import java.io.IOException;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Finds the batches at a window's deliverable offsets, and locks their records. Reads only batch
/// headers on the loop.
final class RecordAcquirer {
  private static final int READ_BYTES = 128 << 10;

  /// Bounds one step of the loop, for example within a long aborted transaction.
  private static final int MAX_READS = 32;

  /// Beyond this distance to the next deliverable offset, an index lookup is cheaper than reading
  /// on.
  private static final int MAX_SCANNED_OFFSETS = 64;

  private static final long STOP = -1;

  private final ShareLoop loop;
  private final Partition partition;
  private final boolean mirror;
  private final Supplier<ShareSettings> settings;
  private final Charge rangeCharge;
  private final LongConsumer retryAfterMs;
  private final Prefetcher prefetcher;
  private final CompactionGaps gaps;
  private final ReadRequest request = new ReadRequest();
  private final ReadResult result = new ReadResult();

  // All offsets below observedEnd were in the log at observedMs.
  private long observedEnd;
  private long observedMs;

  RecordAcquirer(
      ShareLoop loop,
      Partition partition,
      int leaderEpoch,
      Supplier<ShareSettings> settings,
      Charge rangeCharge,
      LongConsumer retryAfterMs) {
    this.loop = loop;
    this.partition = partition;
    this.mirror = partition.copiesUpstream();
    this.settings = settings;
    this.rangeCharge = rangeCharge;
    this.retryAfterMs = retryAfterMs;
    this.prefetcher = new Prefetcher(loop, () -> retryAfterMs.accept(0));
    this.gaps = new CompactionGaps(loop, () -> retryAfterMs.accept(0));
    request.currentLeaderEpoch = leaderEpoch;
    request.minOneBatch = true;
    request.cachedOnly = true;
    request.countsTraffic = false;
  }

  /// Records may have been acquired even if this returns an error.
  Errors acquire(DeliveryWindow window, FetchBudget budget, Acquired into) {
    window.onLogStart(partition.logStartOffset());
    long nowNanos = loop.nanos();
    long offset = nextOffset(window, 0);
    for (int reads = 0; offset != STOP && !budget.isExhausted(); reads++) {
      if (reads == MAX_READS) {
        retryAfterMs.accept(0);
        break;
      }
      try {
        FileSlice slice = read(offset, READ_BYTES);
        if (result.error() == Errors.OFFSET_OUT_OF_RANGE) {
          // Retention has just moved the log start.
          retryAfterMs.accept(1);
          break;
        }
        if (slice == null || !prefetcher.ensureResident(slice, READ_BYTES)) {
          return result.error();
        }
        offset = scan(slice, offset, window, budget, nowNanos, into);
      } catch (IOException _) {
        partition.suspect(offset);
        return Errors.KAFKA_STORAGE_ERROR;
      } finally {
        result.release();
      }
    }
    return Errors.NONE;
  }

  /// The bytes in the log from the next deliverable offset on, counted up to about `enough`.
  int availableBytes(DeliveryWindow window, int enough) {
    long offset = nextOffset(window, 0);
    if (offset == STOP) {
      return 0;
    }
    read(offset, enough);
    int bytes = result.more() || result.error() != Errors.NONE ? enough : result.bytes();
    result.release();
    return bytes;
  }

  private @Nullable FileSlice read(long offset, int maxBytes) {
    request.fetchOffset = offset;
    request.maxBytes = maxBytes;
    request.isolation =
        settings.get().readCommitted()
            ? ReadRequest.Isolation.COMMITTED
            : ReadRequest.Isolation.HIGH_WATERMARK;
    partition.read(request, result);
    return result.slice();
  }

  /// Returns the offset for the next read, or [#STOP].
  private long scan(
      FileSlice slice,
      long from,
      DeliveryWindow window,
      FetchBudget budget,
      long nowNanos,
      Acquired into)
      throws IOException {
    BatchCursor batch = new BatchCursor(slice, loop.scratch());
    long offset = from;
    while (batch.next(result.highWatermark())) {
      long last = batch.lastOffset();
      if (last < offset) {
        continue;
      }
      if (batch.firstOffset() > offset) {
        window.skip(offset, batch.firstOffset() - 1);
      }
      if (!batch.isDeliverable(result.aborted())) {
        window.skip(offset, last);
      } else if (!budget.fits(batch.size()) || isDelayed(batch, window)) {
        return STOP;
      } else if (!budget.isUsed() && !gaps.skip(slice, batch, offset, window)) {
        return STOP;
      } else if (window.acquire(offset, last, budget, nowNanos, into.ranges())) {
        budget.takeBytes(batch.size());
        into.records().add(slice, batch.position(), batch.size());
      }
      offset = nextOffset(window, last + 1);
      if (offset == STOP || budget.isExhausted() || offset - last > MAX_SCANNED_OFFSETS) {
        break;
      }
    }
    if (offset == from) {
      throw new IOException("no complete batch at offset " + from);
    }
    return offset;
  }

  private long nextOffset(DeliveryWindow window, long from) {
    long offset = window.nextOffset(from);
    boolean overLimit =
        offset == window.ranges().end()
            && window.ranges().size() >= ShareLimits.GUARANTEED_RANGES
            && !rangeCharge.admitsNew(ShareLimits.RANGE_BYTES);
    // A failover may replace a mirror's unstable records, but not their acknowledgements.
    long end = mirror ? partition.lastStableOffset() : partition.highWatermark();
    return overLimit || offset >= end ? STOP : offset;
  }

  /// A timestamp in the future must not block the queue, so a batch is also due when this leader
  /// has known it for the delay.
  private boolean isDelayed(BatchCursor batch, DeliveryWindow window) {
    int delayMs = settings.get().queue().deliveryDelayMs();
    if (delayMs == 0 || batch.lastOffset() < window.ranges().end()) {
      return false;
    }
    long nowMs = loop.context().world().clock().wallMs();
    if (batch.lastOffset() >= observedEnd) {
      observedEnd = result.highWatermark();
      observedMs = nowMs;
    }
    long waitMs = Math.clamp(batch.maxTimestamp(), 0, observedMs) + delayMs - nowMs;
    if (waitMs > 0) {
      retryAfterMs.accept(waitMs);
    }
    return waitMs > 0;
  }
}

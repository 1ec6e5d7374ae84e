package io.millrace.sharing.partition;

import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReadRequest;
import io.millrace.replication.partition.ReadResult;
import io.millrace.runtime.FileSlice;
import io.millrace.runtime.budget.Charge;
import io.millrace.sharing.ShareLimits;
import io.millrace.sharing.window.DeliveryWindow;
import io.millrace.sharing.window.FetchBudget;
import io.millrace.sharing.window.KeyOrder;
import io.millrace.sharing.window.RangeMap;
import io.millrace.sharing.window.ShareSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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
  private final KeyReader keys;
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
    this.keys = new KeyReader(loop, partition, rangeCharge, retryAfterMs);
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

  /// Starts to read the keys of further records, if the window's order needs them.
  Errors readKeys(DeliveryWindow window) {
    KeyOrder order = window.order();
    if (order == null || !keys.isWanted(order)) {
      return Errors.NONE;
    }
    window.onLogStart(partition.logStartOffset());
    long offset = order.nextUnread();
    if (offset >= end() || keys.room(order) == 0) {
      return Errors.NONE;
    }
    try {
      FileSlice slice = read(offset, READ_BYTES);
      if (result.error() == Errors.OFFSET_OUT_OF_RANGE) {
        retryAfterMs.accept(1);
        return Errors.NONE;
      }
      if (slice != null && prefetcher.ensureResident(slice, READ_BYTES)) {
        List<KeyReader.Batch> batches = dueBatches(slice, offset, window);
        if (!batches.isEmpty()) {
          keys.start(order, slice, batches, it -> it == window.order());
        }
      }
      return result.error();
    } catch (IOException _) {
      partition.suspect(offset);
      return Errors.KAFKA_STORAGE_ERROR;
    } finally {
      result.release();
    }
  }

  /// Stops at a delayed batch, so every offset with a known key is due.
  private List<KeyReader.Batch> dueBatches(FileSlice slice, long from, DeliveryWindow window)
      throws IOException {
    List<KeyReader.Batch> batches = new ArrayList<>();
    long end = end();
    BatchCursor batch = new BatchCursor(slice, loop.scratch());
    while (batch.next(result.highWatermark())) {
      if (batch.lastOffset() < from) {
        continue;
      }
      boolean deliverable = batch.isDeliverable(result.aborted());
      if (batch.lastOffset() >= end || (deliverable && isDelayed(batch, window))) {
        return batches;
      }
      batches.add(
          new KeyReader.Batch(
              batch.position(),
              batch.size(),
              batch.firstOffset(),
              batch.lastOffset(),
              !deliverable && !batch.isEmpty()));
    }
    if (batches.isEmpty()) {
      throw new IOException("no complete batch at offset " + from);
    }
    return batches;
  }

  /// Whether a limit keeps the order from reading the keys of further records.
  boolean isAtLimit(KeyOrder order) {
    return order.nextUnread() < end() && keys.room(order) == 0;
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
      } else if (!budget.fits(batch.size())
          || (window.order() == null && isDelayed(batch, window))) {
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
    RangeMap ranges = window.ranges();
    boolean addsRanges =
        window.order() == null
            ? offset == ranges.end()
            : offset > ranges.start() && ranges.at(offset).deliveries() == 0;
    boolean overLimit =
        addsRanges
            && ranges.size() >= ShareLimits.GUARANTEED_RANGES
            && !rangeCharge.admitsNew(ShareLimits.RANGE_BYTES);
    return overLimit || offset >= end() ? STOP : offset;
  }

  /// A failover may replace a mirror's unstable records, but not their acknowledgements.
  private long end() {
    return mirror ? partition.lastStableOffset() : partition.highWatermark();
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

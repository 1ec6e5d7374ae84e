package io.millrace.sharing.window;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.admin.report.SharePartitionStatus.DeliveryTotals;
import io.millrace.metadata.config.ShellBackoff;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.fetch.RecordState;
import org.jspecify.annotations.Nullable;

/// The delivery rules of a share-partition (KIP-932).
///
/// ```
///  AVAILABLE --fetch, delivery count + 1-------------> ACQUIRED
///  AVAILABLE --no record, marker, aborted, deleted---> ARCHIVED
///  ACQUIRED  --accept--------------------------------> ACKNOWLEDGED
///  ACQUIRED  --release, lock expired, session closed-> AVAILABLE, after the back-off
///  ACQUIRED  --reject, delivery limit----------------> ARCHIVING, or ARCHIVED without dead letters
///  ARCHIVING --dead letter stored--------------------> ARCHIVED
/// ```
///
/// Transitions apply at once and are never rolled back. All except locks are queued for
/// [#takeChanges]. With `share.order=key`, a [KeyOrder] follows them and selects the offsets.
public final class DeliveryWindow {
  /// A snapshot takes 20 bytes per range, and must fit into one batch of the state topic.
  public static final int MAX_RANGES = 40_000;

  private final Supplier<ShareSettings> settings;
  private final RangeMap ranges;
  private final List<DeliveryRange> changes = new ArrayList<>();
  private final List<DeliveryRange> failed = new ArrayList<>();
  private @Nullable KeyOrder order;
  private boolean writing;
  private long delivered;
  private long redelivered;
  private long accepted;
  private long rejected;
  private long exhausted;
  private long lockExpired;
  private long deadLettered;
  private long removed;

  /// @param stored ascending; offsets between them were locked or not yet delivered
  public DeliveryWindow(
      Supplier<ShareSettings> settings,
      long startOffset,
      List<DeliveryRange> stored,
      long nowNanos) {
    this.settings = settings;
    this.ranges = new RangeMap(startOffset);
    for (DeliveryRange batch : stored) {
      if (batch.first() > ranges.end()) {
        ranges.put(DeliveryRange.undelivered(ranges.end(), batch.first() - 1));
      }
      if (batch.last() >= ranges.end()) {
        DeliveryRange range = batch.withOffsets(ranges.end(), batch.last());
        ranges.put(
            switch (range.state()) {
              case AVAILABLE, ACQUIRED -> withBackoff(range, nowNanos);
              case ARCHIVING ->
                  range.toArchiving(range.deliveries() < settings.get().deliveryLimit());
              case ACKNOWLEDGED, ARCHIVED -> range;
            });
        if (range.isFinished() && ranges.at(range.last()).first() < range.first()) {
          // Kafka and earlier releases store finished ranges unmerged.
          range.appendTo(changes);
        }
      }
    }
    order = settings.get().queue().ordered() ? new KeyOrder(this, false) : null;
  }

  public RangeMap ranges() {
    return ranges;
  }

  /// Null unless the group has `share.order=key`.
  public @Nullable KeyOrder order() {
    return order;
  }

  /// Follows a change of `share.order`.
  public void updateOrder() {
    if (!settings.get().queue().ordered()) {
      order = null;
    } else if (order == null) {
      order = new KeyOrder(this, true);
    }
  }

  /// The first offset from `from` on that may be acquired if the log has it, or -1.
  public long nextOffset(long from) {
    if (order != null) {
      return freeLocks() > 0 ? order.nextReady(from) : -1;
    }
    long next = freeLocks() > 0 ? ranges.nextDeliverable(from) : -1;
    return next < 0 && from <= ranges.end() && room() > 0 ? ranges.end() : next;
  }

  /// By how many offsets the window may grow. With a back-off, Kafka's limit on the distance from
  /// the start offset would let one waiting record stop the queue, so only locks and ranges count.
  public long room() {
    ShareSettings group = settings.get();
    long span = ranges.end() - ranges.start();
    long maxSpan =
        group.queue().hasBackoff() || ranges.inBackoff() > 0 ? Integer.MAX_VALUE : group.maxLocks();
    // Acknowledgements may turn each unfinished offset into a range of its own.
    long freeRanges = MAX_RANGES - ranges.size() - (span - ranges.finished());
    return Math.min(Math.min(maxSpan - span, freeLocks()), freeRanges);
  }

  private long freeLocks() {
    return settings.get().maxLocks() - ranges.count(RecordState.ACQUIRED);
  }

  /// Locks deliverable offsets of one batch, and appends them to `acquired`. Returns whether there
  /// were any.
  public boolean acquire(
      long first, long last, FetchBudget budget, long nowNanos, List<DeliveryRange> acquired) {
    int limit = settings.get().deliveryLimit();
    long deliveredBefore = delivered;
    for (long next = nextOffset(first);
        next >= 0 && next <= last && !budget.isExhausted();
        next = nextOffset(next)) {
      DeliveryRange range = ranges.at(next);
      long offered = Math.min(Math.min(last, range.last()) - next + 1, freeLocks());
      if (order != null) {
        offered = order.readyRun(next, Math.min(offered, budget.portion()));
      } else if (next == ranges.end()) {
        offered = Math.min(offered, room());
      }
      // A record that crashes its consumer must not use up the deliveries of its neighbours.
      boolean isolated = limit > 2 && range.deliveries() >= Math.ceilDiv(limit, 2);
      if (isolated && budget.isUsed()) {
        budget.exhaust();
        break;
      }
      if (isolated) {
        offered = range.deliveries() >= limit - 1 ? 1 : Math.ceilDiv(offered, 2);
      }
      DeliveryRange locked =
          range
              .withOffsets(next, next + budget.takeRecords(offered) - 1)
              .toAcquired(budget.member(), lockDeadline(nowNanos));
      put(locked);
      locked.appendTo(acquired);
      delivered += locked.size();
      redelivered += range.deliveries() > 0 ? locked.size() : 0;
      if (isolated) {
        budget.exhaust();
      }
    }
    return delivered > deliveredBefore;
  }

  /// Archives the available offsets in `[first, last]`, which have no record to deliver. Returns
  /// their number.
  public long skip(long first, long last) {
    long skipped = archiveAvailable(first, last);
    if (order != null && skipped > 0) {
      order.onRemoval();
    }
    return skipped;
  }

  long archiveAvailable(long first, long last) {
    long skipped = 0;
    for (DeliveryRange range : ranges.within(first, last)) {
      if (range.state() == RecordState.AVAILABLE) {
        change(range.to(RecordState.ARCHIVED));
        skipped += range.size();
      }
    }
    return skipped;
  }

  /// Locked records below the log start can still be acknowledged, and pending dead letters are
  /// still written.
  public void onLogStart(long logStartOffset) {
    removed += skip(ranges.start(), logStartOffset - 1);
  }

  /// Applies all of the well-formed `batches`, or none.
  public Errors acknowledge(String member, List<Acknowledgement> batches, long nowNanos) {
    for (Acknowledgement batch : batches) {
      Errors error = check(member, batch);
      if (error != Errors.NONE) {
        return error;
      }
    }
    for (Acknowledgement batch : batches) {
      long first = batch.first();
      while (first <= batch.last()) {
        long last = batch.endOfRun(first);
        for (DeliveryRange range : ranges.within(first, last)) {
          apply(range, batch.typeAt(first), nowNanos);
        }
        first = last + 1;
      }
    }
    return Errors.NONE;
  }

  private Errors check(String member, Acknowledgement batch) {
    if (batch.last() >= ranges.end()) {
      return ranges.count(RecordState.ACQUIRED) == 0
          ? Errors.INVALID_RECORD_STATE
          : Errors.INVALID_REQUEST;
    }
    boolean valid =
        batch.first() >= ranges.start()
            && (settings.get().renewable() || !batch.types().contains(Acknowledgement.RENEW));
    for (DeliveryRange range : ranges.within(batch.first(), batch.last())) {
      valid &= range.isLockedBy(member);
    }
    return valid ? Errors.NONE : Errors.INVALID_RECORD_STATE;
  }

  private void apply(DeliveryRange range, byte type, long nowNanos) {
    switch (type) {
      case Acknowledgement.ACCEPT -> {
        accepted += range.size();
        change(range.to(RecordState.ACKNOWLEDGED));
      }
      case Acknowledgement.REJECT -> {
        rejected += range.size();
        discard(range, true);
      }
      case Acknowledgement.RELEASE -> release(range, nowNanos);
      case Acknowledgement.SHELL_RELEASE -> releaseFromShell(range, nowNanos);
      case Acknowledgement.RENEW -> put(range.withDeadline(lockDeadline(nowNanos)));
      case Acknowledgement.GAP -> change(range.to(RecordState.ARCHIVED));
      default -> throw new IllegalArgumentException("acknowledge type " + type);
    }
  }

  /// Releases the locks of a closed session. The deliveries count, or a record that crashes its
  /// consumer would never reach the limit.
  ///
  /// @param lost whether the member may still be processing its records
  public void releaseAll(String member, boolean lost, long nowNanos) {
    ranges.byDeadline().stream()
        .filter(range -> range.isLockedBy(member))
        .toList()
        .forEach(range -> {
          if (lost && order != null) {
            order.onLockLost(range);
          }
          release(range, nowNanos);
        });
  }

  /// Ends the locks, back-offs and holds that are due.
  public void expire(long nowNanos) {
    if (order != null) {
      order.expire(nowNanos);
    }
    while (ranges.nextDeadlineNanos() <= nowNanos) {
      DeliveryRange range = ranges.byDeadline().first();
      if (range.state() == RecordState.ACQUIRED) {
        lockExpired += range.size();
        release(range, nowNanos);
      } else {
        put(range.to(RecordState.AVAILABLE));
      }
    }
  }

  /// Ends each back-off no later than it would end if it started now, with the current settings.
  public void shortenBackoffs(long nowNanos) {
    for (DeliveryRange range : List.copyOf(ranges.byDeadline())) {
      long deadline =
          nowNanos + MILLISECONDS.toNanos(settings.get().queue().backoffMs(range.deliveries()));
      if (range.state() == RecordState.AVAILABLE && deadline < range.deadlineNanos()) {
        put(range.withDeadline(deadline));
      }
    }
  }

  /// Finishes offsets that were rejected or have reached the delivery limit.
  ///
  /// @param stored whether they have dead letters; if not, they are queued for [#takeFailed]
  public void archive(DeliveryRange range, boolean stored) {
    if (stored) {
      deadLettered += range.size();
    } else {
      failed.add(range);
    }
    change(range.to(RecordState.ARCHIVED));
  }

  private void release(DeliveryRange range, long nowNanos) {
    if (range.deliveries() >= settings.get().deliveryLimit()) {
      exhausted += range.size();
      discard(range, false);
    } else {
      change(withBackoff(range, nowNanos));
    }
  }

  private void releaseFromShell(DeliveryRange range, long nowNanos) {
    ShareSettings group = settings.get();
    int deliveries = range.deliveries();
    if (deliveries >= group.deliveryLimit() || group.queue().hasBackoff()) {
      release(range, nowNanos);
    } else {
      long deadline = nowNanos + MILLISECONDS.toNanos(ShellBackoff.waitMs(deliveries));
      change(range.to(RecordState.AVAILABLE).withDeadline(deadline));
    }
  }

  private void discard(DeliveryRange range, boolean byRejection) {
    if (settings.get().deadLetterTopic().isEmpty()) {
      archive(range, false);
    } else {
      change(range.toArchiving(byRejection));
    }
  }

  private DeliveryRange withBackoff(DeliveryRange range, long nowNanos) {
    long backoffMs = settings.get().queue().backoffMs(range.deliveries());
    DeliveryRange available = range.to(RecordState.AVAILABLE);
    return backoffMs == 0
        ? available
        : available.withDeadline(nowNanos + MILLISECONDS.toNanos(backoffMs));
  }

  private long lockDeadline(long nowNanos) {
    return nowNanos + MILLISECONDS.toNanos(settings.get().lockMs());
  }

  private void change(DeliveryRange range) {
    put(range);
    range.appendTo(changes);
  }

  /// The offsets that an order has passed enter the window as undelivered.
  private void put(DeliveryRange range) {
    if (order != null && range.first() > ranges.end()) {
      ranges.put(DeliveryRange.undelivered(ranges.end(), range.first() - 1));
    }
    ranges.put(range);
    if (order != null) {
      order.onTransition(range);
    }
  }

  /// The result of the last [#takeChanges] is committed.
  public void onStored() {
    writing = false;
    if (order != null) {
      order.onStored();
    }
  }

  boolean isStored() {
    return !writing && changes.isEmpty();
  }

  public boolean hasChanges() {
    return !changes.isEmpty();
  }

  /// The transitions since the last call, without those below the start offset. Where they overlap,
  /// the coordinator keeps the higher delivery count, then the later state.
  public List<DeliveryRange> takeChanges() {
    writing = true;
    if (order != null) {
      order.onWrite();
    }
    changes.removeIf(range -> range.last() < ranges.start());
    List<DeliveryRange> taken =
        changes.stream().map(it -> it.isFinished() ? ranges.at(it.last()) : it).distinct().toList();
    changes.clear();
    return taken;
  }

  /// The offsets that were archived without a dead letter since the last call. They must be stored
  /// in the same write as [#takeChanges].
  public List<DeliveryRange> takeFailed() {
    List<DeliveryRange> taken = List.copyOf(failed);
    failed.clear();
    return taken;
  }

  public DeliveryTotals totals() {
    return new DeliveryTotals(
        delivered, redelivered, accepted, rejected, exhausted, lockExpired, deadLettered, removed);
  }
}

package io.millrace.replication.fetcher;

import io.millrace.replication.follower.FetchedOutcome;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.frame.Fallback;
import io.millrace.replication.frame.FollowerSlot;
import io.millrace.replication.frame.FrameRequest;
import io.millrace.replication.frame.Join;
import io.millrace.replication.frame.Row;
import io.millrace.runtime.Mailbox;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// A partition during one stay in frames: appends its rows, and reports its status. Belongs to the
/// [FrameFetcher]'s loop.
final class FramedPartition {

  private static final ByteBuffer NO_RECORDS = ByteBuffer.allocate(0);

  final FollowedPartition followed;
  final int number;
  final FollowerSlot slot;

  /// Whether the fetcher lists it as having a deferred high watermark.
  boolean listed;

  private final AtomicBoolean signalled = new AtomicBoolean();
  private boolean syncs;
  private long logEndOffset;

  // The leader's offsets, as the replica last got them.
  private long highWatermark = -1;
  private long leaderLogStartOffset = -1;

  // As last reported to the leader.
  private long syncedOffset;
  private long logStartOffset;
  private boolean hasConsumers;

  /// @param onChange runs in the mailbox after the replica has changed the slot
  FramedPartition(
      FollowedPartition followed, int number, Mailbox mailbox, Consumer<FramedPartition> onChange) {
    this.followed = followed;
    this.number = number;
    Runnable deliver =
        () -> {
          signalled.set(false);
          onChange.accept(this);
        };
    this.slot =
        new FollowerSlot(() -> {
          if (signalled.compareAndSet(false, true)) {
            mailbox.post(deliver);
          }
        });
  }

  /// @return false if the replica is not fit for frames now
  boolean join(FrameRequest request) {
    Join join = followed.partition.followerFrames().join(followed.leaderEpoch, slot);
    if (join == null) {
      return false;
    }
    syncs = join.syncs();
    logEndOffset = join.logEndOffset();
    syncedOffset = syncs ? join.acknowledgedOffset() : FollowerSlot.NOT_SYNCING;
    logStartOffset = join.logStartOffset();
    request.join(number, join);
    reportStatus(request);
    return true;
  }

  /// Whether it is acknowledged by its synced offset instead of by frame (F4).
  boolean syncs() {
    return syncs;
  }

  /// Whether it has appended batches that it has not reported as synced.
  boolean awaitsSync() {
    return syncedOffset < logEndOffset;
  }

  /// Adds a STATUS command if the slot differs from the last report.
  void reportStatus(FrameRequest request) {
    long synced = slot.syncedOffset();
    long logStart = slot.logStartOffset();
    boolean consumers = slot.hasConsumers();
    if (synced != syncedOffset || logStart != logStartOffset || consumers != hasConsumers) {
      syncedOffset = synced;
      logStartOffset = logStart;
      hasConsumers = consumers;
      request.status(number, synced, logStart, consumers);
    }
  }

  /// Whether the row has only a high watermark that no consumer waits for.
  boolean canDefer(Row row) {
    return row.length == 0 && row.logStartOffset == leaderLogStartOffset && !slot.hasConsumers();
  }

  /// Enters the partition's guard once.
  ///
  /// @param fetched overwritten
  /// @return `NONE` only if the frame's acknowledgement may cover this row (F3)
  Fallback append(Row row, FetchedPartition fetched, ByteBuffer response) {
    if (row.length > 0 && followed.partition.disk().isSlow()) {
      return Fallback.STORAGE;
    }
    fetched.recordsAt = (int) row.position;
    fetched.recordsLength = row.length;
    fetched.highWatermark = row.highWatermark;
    fetched.logStartOffset = row.logStartOffset;
    Fallback fallback = deliver(row.startOffset, fetched, response);
    if (fallback != Fallback.NONE) {
      return fallback;
    }
    logEndOffset = fetched.logEndOffset;
    if (logEndOffset != row.endOffset) {
      return Fallback.LOG_MISMATCH;
    }
    return syncs || fetched.acknowledgedOffset == row.endOffset ? Fallback.NONE : Fallback.STORAGE;
  }

  /// Gives the deferred high watermark to the replica, unless a later row has done so.
  Fallback applyHighWatermark(FetchedPartition fetched) {
    if (slot.deferredHighWatermark() <= highWatermark) {
      return Fallback.NONE;
    }
    fetched.recordsLength = 0;
    fetched.highWatermark = slot.deferredHighWatermark();
    fetched.logStartOffset = leaderLogStartOffset;
    return deliver(logEndOffset, fetched, NO_RECORDS);
  }

  private Fallback deliver(long offset, FetchedPartition fetched, ByteBuffer response) {
    FetchedOutcome outcome =
        followed.partition.following().onFetched(followed.leaderEpoch, offset, fetched, response);
    highWatermark = fetched.highWatermark;
    leaderLogStartOffset = fetched.logStartOffset;
    return switch (outcome) {
      case TAKEN -> Fallback.NONE;
      case STALE, SPANS_START, COPY_AGAIN -> Fallback.LOG_MISMATCH;
      case REFILLS, UNLIKE, REFUSED, FAILED -> Fallback.STORAGE;
    };
  }
}

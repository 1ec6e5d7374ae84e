package io.millrace.replication.partition;

import io.millrace.log.LogOffsets;
import io.millrace.log.LogRead;
import io.millrace.log.PartitionLog;
import io.millrace.log.TailRead;
import io.millrace.replication.frame.Fallback;
import io.millrace.replication.frame.FrameSource;
import io.millrace.replication.frame.Join;
import io.millrace.replication.frame.LeaderSlot;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.FileSlice;
import io.millrace.runtime.Invariant;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connects a leader to the slot of one in-sync follower, in one leader epoch: fills the slot with
/// appends and offsets, and applies its acknowledgements. Under the partition's guard.
///
/// It handles no error. It evicts the slot, and the follower's ordinary fetch meets the same error.
final class FrameFeed implements FrameSource {

  private static final Logger LOG = LoggerFactory.getLogger(FrameFeed.class);

  private final Guard guard;
  private final Replica replica;
  private final LeaderReplica leader;
  private final FollowerProgress follower;
  private final PartitionLog log;
  private final LogOffsets offsets;
  private final int followerId;
  private final LeaderSlot slot;
  private final TailRead tail = new TailRead();
  private boolean ended;

  // As last given to the slot.
  private long logEndOffset;
  private long highWatermark = -1;
  private long logStartOffset = -1;

  FrameFeed(Replica replica, LeaderReplica leader, FollowerProgress follower, LeaderSlot slot) {
    this.guard = replica.guard();
    this.replica = replica;
    this.leader = leader;
    this.follower = follower;
    this.log = replica.log();
    this.offsets = log.offsets();
    this.followerId = follower.brokerId();
    this.slot = slot;
    this.logEndOffset = slot.endOffset();
  }

  FollowerProgress follower() {
    return follower;
  }

  /// A join counts as a fetch.
  void onJoin(Join join) {
    if (stays()) {
      follower.impaired = false;
      follower.paused = false;
      noteProgress(join.acknowledgedOffset(), join.logEndOffset(), join.logStartOffset());
    }
  }

  /// Evicts the slot if the partition needs ordinary Fetch.
  private boolean stays() {
    Fallback reason = ended ? Fallback.NONE : obstacle();
    if (reason != Fallback.NONE) {
      evict(reason);
    }
    return !ended;
  }

  private Fallback obstacle() {
    if (replica.role() != leader || leader.follower(followerId) != follower) {
      return Fallback.ROLE_CHANGED;
    }
    if (!replica.state().isInSync(followerId)) {
      return Fallback.NOT_IN_SYNC;
    }
    if (replica.leader() == null
        || replica.log() != log
        || !log.damage().isEmpty()
        || !guard.effects().isDiskSound()) {
      return Fallback.STORAGE;
    }
    if (offsets.end() < logEndOffset || offsets.start() > follower.logEndOffset()) {
      return Fallback.LOG_MISMATCH;
    }
    return replica.leaderThrottle(followerId).applies() ? Fallback.THROTTLED : Fallback.NONE;
  }

  /// Gives the slot whatever the step has changed.
  void publish() {
    if (!stays()) {
      return;
    }
    long end = offsets.end();
    if (end > logEndOffset) {
      follower.endIdle();
      if (slot.endOffset() == logEndOffset && offerTail()) {
        logEndOffset = slot.endOffset();
      }
    }
    if (end != logEndOffset
        || replica.highWatermark() != highWatermark
        || offsets.start() != logStartOffset) {
      logEndOffset = end;
      highWatermark = replica.highWatermark();
      logStartOffset = offsets.start();
      wakeIf(slot.update(end, highWatermark, logStartOffset));
    }
  }

  /// @return false unless the batches at the slot's end are recent, and fit one row
  private boolean offerTail() {
    long start = slot.endOffset();
    if (!log.readTail(start, slot.maxRowBytes(), offsets.end(), tail)) {
      return false;
    }
    wakeIf(slot.offer(start, tail.nextOffset(), tail.file(), tail.position(), tail.length(), true));
    return true;
  }

  /// @return false if the batches at the slot's end cannot be read without waiting
  private boolean offerFromLog() {
    DiskMonitor disk = replica.disk();
    long start = slot.endOffset();
    long end = offsets.end();
    if (disk.isBlocked()) {
      return false;
    }
    disk.requireCachedReads(true);
    try {
      return log.read(start, slot.maxRowBytes(), end, true) instanceof LogRead.Data data
          && offer(start, data.slice(), data.more());
    } finally {
      disk.requireCachedReads(false);
    }
  }

  private boolean offer(long start, FileSlice slice, boolean more) {
    long end;
    try {
      // Only a hint, which the follower compares with its log end (F3).
      end = more ? log.offsetAfter(start, slice) : offsets.end();
    } catch (IOException _) {
      end = -1;
    }
    if (end <= start || end > offsets.end()) {
      slice.release();
      return false;
    }
    wakeIf(slot.offer(start, end, slice.file(), slice.position(), slice.length(), slice.recent()));
    return true;
  }

  @Override
  public void acknowledge(long offset, long sentOffset, long followerLogStart, long sentBytes) {
    Effects effects;
    synchronized (guard) {
      effects = guard.begin();
      replica.traffic().fetchRequests.incrementAndGet();
      replica.traffic().onRead(followerId, sentBytes);
      if (stays()) {
        Invariant.check(offset >= follower.logEndOffset(), "F6: a follower's progress goes back");
        noteProgress(offset, sentOffset, followerLogStart);
      }
      effects.end();
    }
    effects.run();
  }

  private void noteProgress(long offset, long sentOffset, long followerLogStart) {
    long end = offsets.end();
    Invariant.check(sentOffset <= end, "F5: batches were sent beyond the log end");
    if (followerLogStart > follower.logStartOffset()) {
      // A deletion may wait for this.
      replica.markProgress();
    }
    long nowNanos = slot.lastRequestNanos().getAsLong();
    follower.onFetch(offset, followerLogStart, follower.brokerEpoch(), end, nowNanos, sentOffset);
    if (offset == end) {
      follower.beginIdle(slot.lastRequestNanos());
    }
    replica.advance(guard.effects());
  }

  @Override
  public void refill() {
    guard.run(_ -> {
      if (stays() && !offerFromLog()) {
        evict(Fallback.STORAGE);
      }
    });
  }

  @Override
  public void detach(Fallback reason) {
    guard.run(_ -> end(reason));
  }

  /// Within a step.
  void evict(Fallback reason) {
    end(reason);
    wakeIf(slot.evict(reason));
  }

  private void end(Fallback reason) {
    if (!ended) {
      LOG.debug("{}: broker {} leaves frames: {}", replica, followerId, reason);
      ended = true;
      follower.endIdle();
      replica.leaderFrames().remove(this);
    }
  }

  private void wakeIf(boolean wakes) {
    if (wakes) {
      guard.effects().wake(slot.wakeup());
    }
  }
}

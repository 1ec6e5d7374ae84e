package io.millrace.sharing.partition;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.replication.partition.PartitionQuery;
import io.millrace.runtime.EventLoop;
import io.millrace.sharing.window.KeyOrder;
import io.millrace.sharing.window.LostLocks;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.server.share.SharePartitionKey;

/// Tells an ordered share-partition which locks its predecessors may have granted: those of former
/// leaders, and those of an earlier load on this loop.
public final class LockHandover {
  private final EventLoop loop;
  private final Map<SharePartitionKey, LostLocks> closed = new HashMap<>();

  LockHandover(EventLoop loop) {
    this.loop = loop;
  }

  void onClosed(SharePartitionKey key, KeyOrder order, long nowNanos) {
    if (order.close() instanceof LostLocks locks && locks.deadlineNanos() > nowNanos) {
      closed.put(key, locks);
      loop.schedule(locks.deadlineNanos() - nowNanos, () -> closed.remove(key, locks));
    }
  }

  /// @param heldKeys as they were stored
  void onLoaded(SharePartition owner, KeyOrder order, BitSet heldKeys, long nowNanos) {
    PartitionQuery leader = owner.partition().query(owner.leaderEpoch(), (_, _) -> {});
    long lockNanos = MILLISECONDS.toNanos(owner.settings().lockMs());
    // A former leader learns of its successor late. It gets one lock duration for that.
    long remainingNanos = Math.min(lockNanos, 2 * lockNanos - leader.leaderEpochAgeNanos());
    LostLocks locks = closed.get(owner.key());
    if (remainingNanos > 0) {
      long end = leader.leaderEpochStart() < 0 ? Long.MAX_VALUE : leader.leaderEpochStart();
      // A log that began in this epoch has had no other leader.
      BitSet keys = end == 0 ? new BitSet() : null;
      locks = new LostLocks(nowNanos + remainingNanos, end, keys).and(locks);
    }
    if (locks != null) {
      order.assume(locks, heldKeys);
    }
  }
}

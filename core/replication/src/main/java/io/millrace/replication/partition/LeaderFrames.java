package io.millrace.replication.partition;

import io.millrace.log.epoch.EpochEnd;
import io.millrace.replication.frame.Fallback;
import io.millrace.replication.frame.Join;
import io.millrace.replication.frame.LeaderSlot;
import java.util.Arrays;

/// The followers to which this replica sends frames. [io.millrace.replication.frame] states the
/// invariants.
///
/// Every step ends in [#onStepEnd], which compares the replica with what each follower has been
/// given. So no code that appends, commits, deletes or changes a role needs to know about frames.
public final class LeaderFrames {

  private static final FrameFeed[] NONE = {};

  private final Guard guard;
  private final Replica replica;

  /// At most one per follower (F6). Replaced on change, so that a loop over it may remove feeds.
  private FrameFeed[] feeds = NONE;

  LeaderFrames(Replica replica) {
    this.guard = replica.guard();
    this.replica = replica;
  }

  /// Attaches the slot, or evicts it. On the stream's loop.
  public void join(int followerId, long brokerEpoch, Join join, LeaderSlot slot) {
    guard.run(_ -> {
      LeaderReplica leader = replica.leader();
      FollowerProgress follower = leader == null ? null : leader.follower(followerId);
      if (leader == null || follower == null || leader.leaderEpoch() != join.leaderEpoch()) {
        slot.evict(Fallback.ROLE_CHANGED);
      } else if (isStale(follower, brokerEpoch, join)) {
        slot.evict(Fallback.SUPERSEDED);
      } else if (!isPrefix(join)) {
        slot.evict(Fallback.LOG_MISMATCH);
      } else {
        evict(follower);
        var feed = new FrameFeed(replica, leader, follower, slot);
        feeds = Arrays.copyOf(feeds, feeds.length + 1);
        feeds[feeds.length - 1] = feed;
        slot.attach(feed);
        feed.onJoin(join);
      }
    });
  }

  /// A join follows an ordinary fetch of the same process in this leader epoch. One that was
  /// delayed on an abandoned connection must not undo later progress.
  private static boolean isStale(FollowerProgress follower, long brokerEpoch, Join join) {
    return brokerEpoch < 0
        || brokerEpoch != follower.brokerEpoch()
        || join.acknowledgedOffset() < follower.logEndOffset();
  }

  /// F1, by the rule of KIP-595.
  private boolean isPrefix(Join join) {
    if (join.acknowledgedOffset() < replica.log().logStartOffset()
        || join.logEndOffset() > replica.log().logEndOffset()) {
      return false;
    }
    if (join.lastEpoch() < 0) {
      return true;
    }
    EpochEnd end = replica.endOfEpoch(join.lastEpoch());
    return end.isDefined()
        && end.epoch() >= join.lastEpoch()
        && end.endOffset() >= join.logEndOffset();
  }

  /// How many followers get frames.
  public int followers() {
    return (int) guard.inspectLong(_ -> feeds.length);
  }

  // All further methods run within a step.

  /// The follower has another source of progress from now on (F6).
  void evict(FollowerProgress follower) {
    for (FrameFeed feed : feeds) {
      if (feed.follower() == follower) {
        feed.evict(Fallback.SUPERSEDED);
      }
    }
  }

  void remove(FrameFeed ended) {
    feeds = Arrays.stream(feeds).filter(feed -> feed != ended).toArray(FrameFeed[]::new);
  }

  void onStepEnd() {
    for (FrameFeed feed : feeds) {
      feed.publish();
    }
  }
}

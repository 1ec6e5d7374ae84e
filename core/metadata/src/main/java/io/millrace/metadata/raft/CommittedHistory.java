package io.millrace.metadata.raft;

import io.millrace.metadata.identity.CommitPoint;
import io.millrace.metadata.identity.IdentityException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;

/// The part of the local metadata log that is known to be committed. Kafka's client forgets its
/// high watermark at a restart; this starts from the directories' markers. Owned by the loop
/// `raft`.
final class CommittedHistory {
  private static final int CACHED_POINTS = 16;

  private final MetadataLog log;
  private final Path folder;

  /// By offset. Peers report the same few commits in every request.
  private final LinkedHashMap<Long, CommitPoint> cache = new LinkedHashMap<>();

  private volatile CommitPoint latest = CommitPoint.NONE;
  private volatile boolean behind;
  private boolean followed;
  private long catchUpOffset = Long.MAX_VALUE;

  CommittedHistory(MetadataLog log, Path folder, List<CommitPoint> marked) {
    this.log = log;
    this.folder = folder;
    behind = log.endOffset().offset() == 0;
    for (CommitPoint point : marked) {
      if (lacks(point)) {
        behind = true;
      } else if (point.offset() > Math.max(latest.offset(), log.startOffset())) {
        latest = point;
      }
    }
  }

  /// Any thread.
  CommitPoint latest() {
    return latest;
  }

  /// Whether the log may lack records that it once had, and has not caught up since. Any thread.
  boolean isBehind() {
    return behind;
  }

  /// Whether this process has led, or has fetched from a leader that has a majority.
  boolean hasSeenLeader() {
    return catchUpOffset != Long.MAX_VALUE;
  }

  /// Whether this process has fetched from a leader that has a majority.
  boolean hasFollowed() {
    return followed;
  }

  void onLeaderCommit(long highWatermark) {
    catchUpOffset = Math.min(catchUpOffset, highWatermark);
    followed = true;
  }

  /// Follows the log's high watermark.
  void advance(boolean leads) {
    long highWatermark = log.highWatermark().offset();
    if (highWatermark > latest.offset() && pointAt(highWatermark) instanceof CommitPoint point) {
      latest = point;
    }
    if (leads) {
      catchUpOffset = 0;
    }
    if (highWatermark >= catchUpOffset) {
      behind = false;
    }
  }

  /// Whether the log ends before the point or has another batch there. False before the log start.
  boolean lacks(CommitPoint point) {
    return point.offset() > log.endOffset().offset()
        || (pointAt(point.offset()) instanceof CommitPoint own
            && (own.epoch() != point.epoch() || own.checksum() != point.checksum()));
  }

  /// Whether this node has committed something else at the offset of a peer's commit.
  boolean contradicts(CommitPoint point) {
    return point.offset() <= latest.offset() && lacks(point);
  }

  /// @throws IdentityException if a log that ends at this offset would lack committed records
  void checkLogEnd(long offset) {
    if (offset < committedOffset()) {
      throw diverged();
    }
  }

  IdentityException diverged() {
    return IdentityException.divergedHistory(folder, committedOffset());
  }

  private long committedOffset() {
    return Math.max(latest.offset(), log.latestSnapshotId().map(OffsetAndEpoch::offset).orElse(0L));
  }

  private @Nullable CommitPoint pointAt(long offset) {
    CommitPoint point = cache.get(offset);
    if (point == null) {
      point = log.pointAt(offset);
      if (point != null && offset <= log.highWatermark().offset()) {
        cache.put(offset, point);
        if (cache.size() > CACHED_POINTS) {
          cache.pollFirstEntry();
        }
      }
    }
    return point;
  }
}

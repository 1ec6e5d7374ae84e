package io.millrace.replication.fetcher;

import io.millrace.replication.fetcher.FetchSessionHandler.Key;
import io.millrace.replication.limits.ReplicationThrottle;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Backoff;
import org.jspecify.annotations.Nullable;

/// The fetch state of one partition in one leader epoch. Belongs to its [ReplicaFetcher]'s loop.
///
/// ```
///  pending    --its position is added to the session-->                   fetching
///  fetching   --records, or a new log start offset-->                     pending
///  fetching   --an error, a truncation, a throttle or a slow disk-->      delayed
///  delayed    --the delay or the work has ended-->                        pending
///  fetching   --a response shows that the logs match-->                   in frames
///  in frames  --any Fallback-->                                           pending
/// ```
final class FollowedPartition {

  private static final Backoff JOIN_BACKOFF = new Backoff(50, 10_000);

  final Partition partition;
  final Key key;
  final int leaderEpoch;

  boolean inSession;
  boolean delayed;

  /// Whether the fetcher watches the partition for the end of a sync.
  boolean awaitsSync;

  // The position in the leader's session.
  long fetchOffset;
  long logStartOffset;
  int lastFetchedEpoch;

  /// The number of the request that last restarted reading. Earlier responses are ignored.
  long restartedIn;

  /// Whether a pipelining leader has read past the position at which reading restarted.
  boolean continued;

  /// Whether the log had reached the high watermark of the last response.
  boolean caughtUp;

  /// Whether the metadata had it in the ISR at its last position.
  boolean inSync;

  /// Whether the [RebuildPacer] applies.
  boolean yields;

  /// Of the last response with records; -1 before it.
  long leaderHighWatermark = -1;

  ReplicationThrottle throttle = ReplicationThrottle.NONE;

  /// Consecutive failed attempts.
  int failures;

  /// Whether it counts in [FetchMetrics#failedPartitions].
  boolean failed;

  /// Consecutive responses from a leader that may not have the metadata yet.
  int earlyFetches;

  /// How often it has tried to start behind the remote segments of a leader that has them locally.
  int skipAttempts;

  /// Whether the last response was appended, and left no backlog.
  boolean mayJoinFrames;

  /// Null unless it is in frames.
  @Nullable FramedPartition framed;

  private int joinRetries;
  private long nextJoinNanos = Long.MIN_VALUE;

  FollowedPartition(Partition partition, int leaderEpoch) {
    this.partition = partition;
    this.leaderEpoch = leaderEpoch;
    this.key = new Key(partition.id().topicId(), partition.id().partition());
  }

  boolean isCatchingUp() {
    return !inSync && !caughtUp;
  }

  boolean isJoinDue(long nowNanos) {
    return mayJoinFrames && nowNanos >= nextJoinNanos;
  }

  /// A join was refused, or the partition has left frames. Each attempt costs a round trip, so the
  /// backoff doubles until one lasts.
  void backOffJoin(long nowNanos) {
    boolean lasted = nowNanos - JOIN_BACKOFF.maxMs() * 1_000_000 >= nextJoinNanos;
    joinRetries = lasted ? 0 : joinRetries + 1;
    nextJoinNanos = nowNanos + JOIN_BACKOFF.delayNanos(joinRetries);
  }
}

package io.millrace.replication.partition;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// How far one follower has come, as its leader knows from the follower's fetches: a fetch offset
/// acknowledges everything below it. Belongs to the leader's [LeaderReplica].
///
/// Times are those of [io.millrace.runtime.Clock#nanos].
final class FollowerProgress {

  /// Long before everything.
  private static final long NEVER = Long.MIN_VALUE / 2;

  static final long UNKNOWN_EPOCH = -2;

  /// So often a follower asks for the same because its connection broke, or it was slow to sync.
  private static final int OFTEN = 4;

  private final int brokerId;

  /// Whether its last fetch came from an impaired directory.
  boolean impaired;

  /// Whether its last fetch asked for no records.
  boolean paused;

  private long logEndOffset = -1;
  private long logStartOffset = -1;
  private long brokerEpoch = UNKNOWN_EPOCH;

  /// When it last had everything that the leader had when it asked the time before.
  private long caughtUpNanos = NEVER;

  private long lastFetchNanos = NEVER;
  private long leaderEndAtLastFetch = -1;

  /// The leader's log end at [#awaitedNanos], which was sent but is not acknowledged yet; or -1.
  /// Under steady load, a pipelined acknowledgement never reaches the current log end.
  private long awaitedOffset = -1;

  private long awaitedNanos;

  /// Where what it was sent last begins, and how often it was sent that in a row.
  private long sentFrom = -1;

  private int sent;

  /// While it has the whole log and is in frames: the time of its stream's latest request.
  private @Nullable LongSupplier idleFetchNanos;

  private boolean inIsr;
  private boolean silentSinceRemoval;

  FollowerProgress(int brokerId) {
    this.brokerId = brokerId;
  }

  int brokerId() {
    return brokerId;
  }

  /// -1 until it has fetched from this leader.
  long logEndOffset() {
    return logEndOffset;
  }

  /// -1 until it has fetched from this leader.
  long logStartOffset() {
    return logStartOffset;
  }

  /// Of its last fetch: -1 when the fetch had none, [#UNKNOWN_EPOCH] before the first.
  long brokerEpoch() {
    return brokerEpoch;
  }

  /// Whether a fetch with this broker epoch can be the follower's own. Some clients leave the
  /// replica id at 0 by mistake, and would acknowledge records for that broker. They name no epoch.
  boolean mayHaveSent(long epoch) {
    return epoch >= 0 || brokerEpoch < 0;
  }

  /// The metadata has a new ISR, with or without this follower.
  void onIsr(boolean member) {
    silentSinceRemoval |= inIsr && !member;
    inIsr = member;
  }

  /// Whether it was removed from the ISR and has not fetched since.
  boolean isSilentSinceRemoval() {
    return silentSinceRemoval;
  }

  /// The leader epoch begins.
  void onLeaderEpoch(long leaderEnd, boolean inSync, long nowNanos) {
    caughtUpNanos = inSync ? nowNanos : NEVER;
    lastFetchNanos = inSync ? nowNanos : NEVER;
    leaderEndAtLastFetch = leaderEnd;
  }

  /// @param leaderEnd the leader's log end when it answers
  /// @param readOffset up to where it has been sent batches; above the fetch offset if pipelined
  void onFetch(
      long fetchOffset,
      long followerLogStart,
      long epoch,
      long leaderEnd,
      long nowNanos,
      long readOffset) {
    confirm(fetchOffset);
    if (awaitedOffset < 0 || readOffset == fetchOffset) {
      if (readOffset >= leaderEnd) {
        awaitedOffset = leaderEnd;
        awaitedNanos = nowNanos;
      } else if (readOffset >= leaderEndAtLastFetch) {
        awaitedOffset = leaderEndAtLastFetch;
        awaitedNanos = lastFetchNanos;
      }
      confirm(fetchOffset);
    }
    silentSinceRemoval = false;
    logEndOffset = fetchOffset;
    logStartOffset = followerLogStart;
    brokerEpoch = epoch;
    leaderEndAtLastFetch = leaderEnd;
    lastFetchNanos = nowNanos;
  }

  /// It has the whole log. Until [#endIdle], each request of its stream of frames counts as a fetch
  /// at the log end, without a visit to this partition.
  void beginIdle(LongSupplier lastRequestNanos) {
    idleFetchNanos = lastRequestNanos;
  }

  /// The log has grown, or the follower has left frames.
  void endIdle() {
    countIdleFetches();
    idleFetchNanos = null;
  }

  private void countIdleFetches() {
    if (idleFetchNanos != null) {
      lastFetchNanos = Math.max(lastFetchNanos, idleFetchNanos.getAsLong());
      caughtUpNanos = Math.max(caughtUpNanos, lastFetchNanos);
    }
  }

  private void confirm(long fetchOffset) {
    if (awaitedOffset >= 0 && fetchOffset >= awaitedOffset) {
      caughtUpNanos = Math.max(caughtUpNanos, awaitedNanos);
      awaitedOffset = -1;
    }
  }

  /// It is sent what lies at `offset`.
  ///
  /// @return whether it seems that it cannot use that, since it asks again and again
  boolean onSent(long offset) {
    sent = offset == sentFrom ? sent + 1 : 1;
    sentFrom = offset;
    return sent % OFTEN == 0;
  }

  /// Whether it keeps up: it has all, or had all no longer ago than `maxLagNanos`.
  boolean isCaughtUp(long leaderEnd, long nowNanos, long maxLagNanos) {
    return logEndOffset == leaderEnd || nowNanos - caughtUpNanos <= maxLagNanos;
  }

  /// A large number when it never was.
  long nanosSinceCaughtUp(long nowNanos) {
    countIdleFetches();
    return caughtUpNanos == NEVER ? Long.MAX_VALUE : Math.max(0, nowNanos - caughtUpNanos);
  }
}

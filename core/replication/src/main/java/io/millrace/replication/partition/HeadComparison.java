package io.millrace.replication.partition;

import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;

/// Compares an inferred log start offset ([io.millrace.log.LogHead]) with those in fetch requests
/// and responses. If another replica has earlier records, this one lowers its start offset and
/// repairs the gap. A leader does so before it responds, so the follower keeps its records.
///
/// Called without the partition's guard.
final class HeadComparison {

  private final Guard guard;
  private final Replica replica;

  /// The followers that have no earlier records.
  private final Set<Integer> agreeing = new TreeSet<>();

  /// Keeps ordinary fetches from taking the guard. Only opening a log infers a start offset.
  private volatile boolean pending;

  HeadComparison(Replica replica) {
    this.guard = replica.guard();
    this.replica = replica;
    this.pending = replica.log().head().isStartInferred();
  }

  /// @return false after a disk error: the follower must not get the inferred start offset
  boolean onFetchRequest(ReadRequest fetch) {
    return !pending || fetch.followerLogStart < 0 || step(() -> compareWithFollower(fetch));
  }

  void onFetchResponse(int leaderEpoch, long leaderStart) {
    if (pending && leaderStart >= 0) {
      step(() -> compareWithLeader(leaderEpoch, leaderStart));
    }
  }

  private void compareWithFollower(ReadRequest fetch) {
    long start = replica.log().logStartOffset();
    if (replica.state().leader() != replica.brokerId()
        || fetch.currentLeaderEpoch != replica.state().leaderEpoch()
        || !replica.others().contains(fetch.replicaId)) {
      return;
    }
    if (fetch.followerLogStart >= start) {
      agreeing.add(fetch.replicaId);
      if (agreeing.containsAll(replica.others())) {
        replica.log().head().confirm();
      }
    } else if (fetch.fetchOffset >= start) {
      extendTo(fetch.followerLogStart);
    }
  }

  /// The leader's start offset may be inferred too, until all replicas have fetched from it.
  private void compareWithLeader(int leaderEpoch, long leaderStart) {
    if (replica.follower(leaderEpoch) == null) {
      return;
    }
    if (leaderStart < replica.log().logStartOffset()) {
      extendTo(leaderStart);
    } else if (replica.others().stream().allMatch(replica.state()::isInSync)) {
      replica.log().head().confirm();
    }
  }

  private void extendTo(long start) {
    try {
      replica.log().head().extendTo(start);
      replica.markProgress();
      replica.logStart().forgetStored();
      guard.effects().storeLogStart();
      guard.effects().repair(replica.log().corruption());
    } catch (IOException e) {
      guard.effects().failDisk(e);
    }
  }

  private boolean step(Runnable comparison) {
    return guard.update(effects -> {
      if (replica.isUsable() && !replica.isStopped()) {
        pending = replica.log().head().isStartInferred();
        if (pending) {
          comparison.run();
        }
      }
      return effects.isDiskSound();
    });
  }
}

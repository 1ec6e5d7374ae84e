package io.millrace.replication.partition;

import io.millrace.log.PartitionLog;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.history.Decision;
import io.millrace.log.history.Extent;
import io.millrace.log.history.Facts;
import io.millrace.log.history.Histories;
import io.millrace.log.history.Policy;
import io.millrace.log.history.Role;
import io.millrace.log.history.TruncationReason;
import io.millrace.log.segment.CorruptRange;
import io.millrace.log.shutdown.Freshness;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.state.LeaderState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// Keeps a restarted replica from leading until it has compared its log with those of its
/// followers. Its disk may be an older snapshot, and the followers would truncate what it lacks.
///
/// The followers' refused fetches show where their logs end. If one of them extends this log, the
/// difference is copied ([io.millrace.replication.repair.TailCopies]). That is safe for uncommitted
/// records too, because the result is the same as if that follower had been elected. For the same
/// reason, a stale log first truncates uncommitted records that a later epoch has replaced.
///
/// A replica that has been in sync since its start is confirmed, so a failover never waits here.
/// Public methods take the partition's guard; the others need it.
public final class LogComparison {

  /// How long further replicas are awaited.
  private static final long GRACE_NANOS = 5_000_000_000L;

  /// How long a stale log waits for further replicas while no eligible one has reported.
  private static final long STALE_GRACE_NANOS = 300_000_000_000L;

  /// The next fetch from a follower with a longer or more recent log.
  ///
  /// @param offset the end of this log
  /// @param lastEpoch of the record before it
  /// @param sourceStart the follower's log start offset
  public record Fetch(int source, int leaderEpoch, long offset, int lastEpoch, long sourceStart) {}

  private final Guard guard;
  private final Replica replica;
  private final LogRewrites rewrites;
  private final Map<Integer, Extent> reported = new TreeMap<>();
  private boolean confirmed = true;
  private boolean created;
  private boolean expectsEligibility;
  private int waitingEpoch = -1;

  /// Whether the log holds part of a copy. It then looks like one that needs no comparison.
  private boolean copying;

  /// Whether the copy has advanced since its last failed fetch.
  private boolean advanced;

  /// The state at the election. An awaited replica may lose its eligibility as it returns.
  private LeaderState elected = LeaderState.UNKNOWN;

  private long sinceNanos;

  LogComparison(Replica replica) {
    this.guard = replica.guard();
    this.replica = replica;
    this.rewrites = new LogRewrites(replica);
  }

  /// Called before the first metadata is applied.
  ///
  /// @param isNew whether the log was just created
  /// @param lostNothing whether the broker's files claim that its last process lost no records
  public void require(boolean isNew, boolean lostNothing) {
    guard.run(_ -> {
      confirmed = false;
      created = isNew;
      expectsEligibility = lostNothing;
    });
  }

  /// The replica's state has changed. Within a step.
  void onState(LeaderState previous) {
    LeaderState next = replica.state();
    boolean unclean = next.recovering() && next.leader() >= 0 && next.leader() != previous.leader();
    if (unclean
        && previous != LeaderState.UNKNOWN
        && !Replicas.contains(previous.lastKnownElr(), next.leader())) {
      replica.roles().onUncleanElection();
      if (next.leader() == replica.brokerId() && replica.log().logEndOffset() == 0) {
        // The controller may have chosen a new disk although a running replica has the records.
        confirmed = false;
        if (replica.log().freshness() == Freshness.CURRENT) {
          // The copy must continue in a later epoch, and after a restart.
          mark(Freshness.UNCONFIRMED);
        }
      }
    }
    if (confirmed) {
      return;
    }
    int self = replica.brokerId();
    boolean joined =
        previous == LeaderState.UNKNOWN
            ? created
            : next.leader() != self && !previous.isInSync(self);
    if (joined && next.leader() >= 0 && next.isInSync(self)) {
      confirm();
    } else if (next.leader() != self) {
      waitingEpoch = -1;
    } else if (waitingEpoch != next.leaderEpoch()) {
      if (unclean && expectsEligibility) {
        // The controller knows of a later process than the one that left these files.
        mark(Freshness.STALE);
      }
      waitingEpoch = next.leaderEpoch();
      elected = next;
      sinceNanos = replica.host().nanos();
      reported.clear();
    }
  }

  /// Whether the elected replica must not lead yet. Within a step.
  boolean delaysLeader() {
    if (confirmed) {
      return false;
    }
    if (isExempt() || (hasEnoughReports() && longestLog() == null)) {
      confirm();
    }
    return !confirmed;
  }

  /// The log has all committed records. Within a step.
  void confirm() {
    if (!confirmed) {
      confirmed = true;
      copying = false;
      advanced = false;
      waitingEpoch = -1;
      reported.clear();
      mark(Freshness.CURRENT);
    }
  }

  /// A clean shutdown must not turn an unconfirmed log into a current one. Within a step.
  void onStop() {
    if (!confirmed) {
      mark(replica.log().freshness());
    }
  }

  private void mark(Freshness freshness) {
    try {
      if (replica.isUsable()) {
        replica.log().markFreshness(freshness);
      }
    } catch (IOException e) {
      guard.effects().failDisk(e);
    }
  }

  /// A damaged log end has its own repair from the followers. A copy of an upstream log is
  /// completed from there.
  private boolean isExempt() {
    boolean trusted =
        isElectedUncleanly()
            ? replica.log().logEndOffset() > 0 && !copying
            : replica.log().freshness() == Freshness.CURRENT;
    return trusted
        || replica.history().copiesUpstream()
        || replica.log().knownEnd() < replica.log().logEndOffset();
  }

  private boolean isElectedUncleanly() {
    return replica.roles().uncleanEpoch() == waitingEpoch;
  }

  private boolean hasEnoughReports() {
    List<Integer> absent = awaited();
    boolean stale = replica.log().freshness() == Freshness.STALE;
    boolean doubtful =
        !replica.settings().uncleanElection()
            && !isElectedUncleanly()
            && absent.stream().anyMatch(broker -> stale || elected.isEligible(broker))
            && reported.keySet().stream().noneMatch(replica.state()::isEligible);
    long waited = replica.host().nanos() - sinceNanos;
    if (doubtful) {
      // A replica that a repair has added knows nothing about the absent ones' records.
      int[] adding = replica.state().adding();
      return !reported.keySet().stream().allMatch(broker -> Replicas.contains(adding, broker))
          && waited >= (stale ? STALE_GRACE_NANOS : GRACE_NANOS);
    }
    return waited >= GRACE_NANOS || absent.stream().noneMatch(this::isRunning);
  }

  private boolean isRunning(int broker) {
    return replica.host().mayJoinIsr(broker, -1);
  }

  /// The follower to copy from.
  private Map.@Nullable Entry<Integer, Extent> longestLog() {
    PartitionLog log = replica.log();
    var own = new Extent(log.logStartOffset(), log.logEndOffset(), lastEpoch());
    Facts facts = ReplicaFacts.of(replica, Facts.Corruption.NONE);
    return reported.entrySet().stream()
        .filter(other ->
            Policy.decide(Role.ELECTED, Histories.compareExtents(own, other.getValue()), facts)
                    == Decision.Keep.COPY
                || mayHaveReplacedTail(other.getValue()))
        .max(
            Map.Entry.comparingByValue(
                Comparator.comparingInt(Extent::lastEpoch).thenComparingLong(Extent::endOffset)))
        .orElse(null);
  }

  private int lastEpoch() {
    // Records of earlier epochs may have been truncated on purpose.
    return Math.max(replica.log().latestEpoch(), replica.history().baseEpoch());
  }

  /// Whether that log, even if shorter, may have committed records in place of this log's
  /// uncommitted ones. A restore can undo the election that replaced them.
  private boolean mayHaveReplacedTail(Extent other) {
    PartitionLog log = replica.log();
    return log.freshness() == Freshness.STALE
        && log.firstDamage() == null
        && log.latestEpoch() >= 0
        && other.lastEpoch() > lastEpoch()
        && other.endOffset() > replica.highWatermark();
  }

  /// Whether the log may be truncated at the divergence that a fetch has shown. Committed records
  /// never are: this replica then leads, and the followers save theirs.
  public boolean mayTruncate(Fetch fetch, CutPoint point) {
    return guard.inspect(_ ->
        isCurrent(fetch)
            && reported.get(fetch.source) instanceof Extent source
            && mayHaveReplacedTail(source)
            && rewrites.decide(point) instanceof Decision.SaveThenTruncate cut
            && cut.reason() == TruncationReason.UNCOMMITTED);
  }

  /// Truncates the log if [#mayTruncate] still holds. Blocks.
  public void truncate(Fetch fetch, CutPoint point) {
    rewrites.cutIf(fetch.leaderEpoch, point, () -> mayTruncate(fetch, point));
  }

  /// Notes where a follower's log ends.
  void onRefused(ReadRequest fetch) {
    if (isWaiting()
        && fetch.currentLeaderEpoch == waitingEpoch
        && replica.others().contains(fetch.replicaId)
        && !reported.containsKey(fetch.replicaId)) {
      if (reported.isEmpty()) {
        sinceNanos = replica.host().nanos();
      }
      reported.put(
          fetch.replicaId,
          new Extent(fetch.followerLogStart, fetch.fetchOffset, fetch.lastFetchedEpoch));
      replica.host().compareLogs(replica.partition());
    }
  }

  /// Whether this replica is elected, and does not lead because of the comparison.
  public boolean isWaiting() {
    return guard.inspect(replica -> waitingEpoch >= 0 && !replica.isStopped());
  }

  /// The followers that have a log, and have not reported its end.
  public List<Integer> awaited() {
    return guard.inspect(replica ->
        replica.others().stream()
            .filter(broker ->
                !reported.containsKey(broker)
                    && !replica.host().isDirectoryOffline(replica.id(), broker))
            .toList());
  }

  /// Lets the replica lead if the comparison is complete.
  ///
  /// @return null if there is nothing to copy now
  public @Nullable Fetch poll() {
    return guard.<@Nullable Fetch>update(effects -> {
      if (!isWaiting() || !replica.isUsable() || !hasEnoughReports()) {
        return null;
      }
      if (longestLog() instanceof Map.Entry<Integer, Extent> source) {
        // A damaged log takes no appends before its repair.
        return replica.log().firstDamage() instanceof CorruptRange damage && !damage.lost()
            ? null
            : new Fetch(
                source.getKey(),
                waitingEpoch,
                replica.log().logEndOffset(),
                replica.log().latestEpoch(),
                source.getValue().startOffset());
      }
      effects.apply(replica.state());
      return null;
    });
  }

  private boolean isCurrent(Fetch fetch) {
    return isWaiting()
        && replica.isUsable()
        && fetch.leaderEpoch == waitingEpoch
        && fetch.offset == replica.log().logEndOffset()
        && fetch.lastEpoch == replica.log().latestEpoch();
  }

  /// @return whether the log has grown
  public boolean append(Fetch fetch, FetchedPartition fetched, ByteBuffer bytes) {
    return guard.update(_ -> {
      if (!isCurrent(fetch)) {
        return false;
      }
      replica.view().appendUnchanged(bytes, fetched.recordsAt, fetched.recordsLength);
      boolean grown = replica.log().logEndOffset() > fetch.offset;
      copying |= grown;
      advanced |= grown;
      return grown;
    });
  }

  /// Begins the log again at the source's log start, which lies beyond its end. Blocks.
  ///
  /// @param batches the source's first ones; empty if it has none
  public void restartAt(Fetch fetch, ByteBuffer batches) {
    if (!guard.update(_ -> beginRestart(fetch))) {
      return;
    }
    rewrites.rewrite(
        fetch.sourceStart,
        () -> {
          PartitionLog log = replica.log();
          log.removal().restartAt(fetch.sourceStart);
          if (log.isSpannedBy(batches, 0, batches.limit())
              && log.beginWithin(batches, fetch.leaderEpoch)
                  instanceof AppendOutcome.Failed failed) {
            throw failed.cause();
          }
        });
  }

  private boolean beginRestart(Fetch fetch) {
    if (!isCurrent(fetch)) {
      return false;
    }
    replica.beginRewrite();
    copying = true;
    return true;
  }

  /// The source did not respond, or its log has changed. It must report again, and gets a new grace
  /// period for that if it has sent records.
  public void forget(Fetch fetch) {
    guard.run(_ -> {
      if (isCurrent(fetch)) {
        reported.remove(fetch.source);
        if (advanced) {
          advanced = false;
          sinceNanos = replica.host().nanos();
        }
      }
    });
  }

  /// The source's log does not extend this one, or cannot be read.
  public void giveUp(Fetch fetch) {
    guard.run(_ -> {
      if (isCurrent(fetch)) {
        reported.put(fetch.source, new Extent(-1, -1));
      }
    });
  }
}

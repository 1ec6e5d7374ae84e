package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;

import java.util.List;
import java.util.Set;

/// Bugs after which everything still happens, only late: somebody is not told of it. And bugs of
/// what a node says of itself: its clock, its epochs, that it is ready.
final class LateMutants {

  private static final String QUIET =
      "nodes=3 durability=page-cache seconds=10 " + Mutant.PLAIN + " faults=none";

  /// A new leader needs a round trip between regions to learn the high watermark.
  private static final String DISTANT_ELECTIONS =
      """
      run seed=1 loops=2 round-trip-ms=0
      scenario nodes=3 regions=3 seconds=14 faults=kill workloads=idempotent,at-least-once,unsafe,reader
      step 0 at 2 east kill node=1 other=4 for=1 detail=0
      step 1 at 5 east kill node=2 other=4 for=1 detail=0
      step 2 at 8 east kill node=3 other=4 for=1 detail=0
      step 3 at 11 east kill node=1 other=4 for=1 detail=0
      """;

  private static final Set<String> LATE = Set.of("AnsweredSoon");

  private LateMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "readers are not told of what followers have",
                QUIET,
                in("replication.partition.Effects", "run").misreads("uncommitted", true),
                in("replication.waiting.Subscription", "readsUncommitted").returns(false))
            .caught(1, LATE),
        Mutant.of(
                "followers are not told of new records",
                QUIET,
                in("replication.partition.Appends", "append").doesNotCall("Effects.end"))
            .caught(1, LATE),
        Mutant.of(
                "a parked fetch does not wake up",
                QUIET,
                in("server.api.data.DelayedFetch", "onPartitionsChanged").isEmpty())
            .caught(1, LATE),
        Mutant.of(
                "a change does not wake its subscriber",
                QUIET,
                in("replication.waiting.ChangeQueue", "push").doesNotCall("wake"))
            .caught(1, LATE),
        Mutant.of(
                "a subscription is not renewed after a signal",
                QUIET,
                in("replication.waiting.Subscription", "renew").takes("getAndSet", 1))
            .caught(1, LATE),
        Mutant.of(
                "a fetch reads without subscribing",
                QUIET,
                in("replication.session.FetchPartition", "read").doesNotCall("subscribe"))
            .caught(1, LATE),
        Mutant.of(
                "a synced batch is acknowledged late",
                // Appends and fetches of followers also advance the high watermark.
                "nodes=1 durability=fsync seconds=10 workloads=idempotent faults=none",
                in("replication.partition.Partition", "makeDurable").doesNotCall("markProgress"),
                in("replication.partition.Partition", "makeDurable").doesNotCall("advance"))
            .caught(1, LATE),
        Mutant.of(
                "a new leader tells the end that it knows",
                DISTANT_ELECTIONS,
                in("server.api.data.OffsetLookup", "ask").takes("leaderEpochStart", -1L))
            .caught(1, Set.of("LatestIsKnown")),
        Mutant.of(
                "tells the end of another epoch",
                QUIET,
                in("server.api.data.OffsetForLeaderEpochHandler", "answer")
                    .isOff("EpochEnd.epoch", 1))
            .caught(1, Set.of("EpochEndsAgree")),
        Mutant.of(
                "a group coordinator's clock goes back",
                "nodes=3 durability=page-cache seconds=20 workloads=idempotent,classic-group,consumer-group"
                    + " faults=clock-jump",
                in("coordination.execution.WorldTime", "milliseconds")
                    .takes("AtomicLong.get", Long.MIN_VALUE),
                in("coordination.execution.WorldTime", "milliseconds").skips("accumulateAndGet"))
            .caught(1, Set.of("CoordinatorTimes")),
        Mutant.of(
                "a transaction begins again with each partition",
                "nodes=3 durability=page-cache seconds=15 workloads=transactions faults=none",
                in("coordination.transaction.Transaction", "with")
                    .asksItself("updatedMs", "startMs"))
            .caught(2, Set.of("CoordinatorTimes")),
        Mutant.of(
                "a starting broker accepts connections",
                Mutant.ANY + "blackout",
                in("server.BoundListeners", "add").takes("Listener.port", 0))
            .caught(1, Set.of("StartingBrokersRefuse")),
        Mutant.of(
                "a flush counts what came while it ran",
                "nodes=1 durability=fsync seconds=20 " + Mutant.PLAIN + " faults=power",
                in("log.LogFlusher", "completeFlush").asksItself("logEndOffset", "upToOffset"))
            .caught(1, Set.of("SyncedSurvives")));
  }
}

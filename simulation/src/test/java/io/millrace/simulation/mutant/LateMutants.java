package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;

import java.util.List;
import java.util.Set;

/// Bugs after which everything still happens, only late: somebody is not told of it. And bugs of
/// what a node says of itself: its clock, its epochs, that it is ready.
final class LateMutants {

  private static final String QUIET =
      "nodes=3 durability=page-cache seconds=10 " + Mutant.PLAIN + " faults=none";

  private static final String ANY =
      "nodes=3 durability=page-cache seconds=20 " + Mutant.PLAIN + " faults=";

  private static final Set<String> LATE = Set.of("AnsweredSoon");

  private LateMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "readers are not told of what followers have",
                QUIET,
                in("replication.partition.Reads", "read").doesNotCall("Effects.end"))
            .caught(1, LATE),
        Mutant.of(
                "followers are not told of new records",
                QUIET,
                in("replication.partition.Appends", "append").doesNotCall("Effects.end"))
            .caught(1, LATE),
        Mutant.of(
                "a parked fetch does not wake up",
                QUIET,
                in("server.api.data.FetchAnswer$Watch", "onProgress").isEmpty())
            .caught(1, LATE),
        Mutant.of(
                "a synced batch is acknowledged late",
                "nodes=3 durability=fsync seconds=10 " + Mutant.PLAIN + " faults=none",
                in("replication.partition.Partition", "makeDurable").doesNotCall("Effects.run"))
            .caught(1, LATE),
        Mutant.of(
                "a new leader tells the end that it knows",
                ANY + "kill,slow-link",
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
            .caught(1, Set.of("CoordinatorTimes")),
        Mutant.of(
                "a flush counts what came while it ran",
                "nodes=1 durability=fsync seconds=20 " + Mutant.PLAIN + " faults=power",
                in("log.PartitionLog", "completeFlush").asksItself("logEndOffset", "upToOffset"))
            .caught(1, Set.of("SyncedSurvives")));
  }
}

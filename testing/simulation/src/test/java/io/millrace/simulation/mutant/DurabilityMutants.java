package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;

import java.util.List;
import java.util.Set;

/// Bugs in what must be synced before an acknowledgement, and in what a start then reports.
final class DurabilityMutants {
  private static final String READER = "nodes=1 seconds=8 workloads=idempotent,reader faults=";

  private DurabilityMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "the default does not sync",
                READER + "blackout",
                in("log.config.LogConfig", "syncsBeforeAck").misreads("writeCaching", true))
            .caught(1, Mutant.LOST),
        Mutant.of(
                "turning write caching off leaves earlier records unsynced",
                """
                scenario nodes=1 seconds=6 faults=blackout
                topic events partitions=4 write.caching=true
                client idempotent events
                step 0 at 1 east incremental-alter-configs topic=events set=max.message.bytes=0
                step 1 at 1.3 east incremental-alter-configs topic=events set=write.caching=false
                step 2 at 3.2 east blackout node=1 other=2 for=0.5 detail=0
                """,
                in("replication.partition.RoleTransitions", "configure").doesNotCall("flush"))
            .caught(1, Mutant.LOST),
        Mutant.of(
                "the transaction log follows the brokers' write caching",
                "nodes=1 durability=page-cache seconds=8 workloads=transactions faults=power",
                in("metadata.config.AddedTopicSettings", "alwaysSyncs").returns(false))
            .caught(
                1,
                Set.of(
                    "Progress",
                    "TransactionsStayWhole",
                    "FencedWritesNothing",
                    "LeaderCompleteness")),
        Mutant.of(
                "a marker is acknowledged from the page cache",
                "nodes=1 seconds=4 workloads=none faults=cached-blackout",
                in("log.FlushProgress", "onMarkers").isEmpty())
            .caught(7, Set.of("CachedBlackout")),
        Mutant.of(
                "a fetch reports the checkpointed high watermark after a start",
                READER + "power,kill",
                in("replication.partition.LeaderReplica", "possibleHighWatermark").returns(-1L))
            .caught(11, Set.of("LatestIsKnown")),
        SceneMutants.of(
            "the journal is created at the first write",
            "DiskScenes.theJournalIsReadyBeforeARestartedNodeServes",
            in("directories.DirectoryJournal", "onLoaded").takes("anyMatch", false),
            in("directories.DirectoryJournal", "claimEarly").isEmpty()),
        Mutant.of(
                "a sync of the volume creates no claims",
                READER + "power",
                in("log.VolumeFlush", "publish").doesNotCall("ClaimChange.apply"))
            .caught(7, Mutant.LOST));
  }
}

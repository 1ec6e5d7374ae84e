package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;

import java.util.List;
import java.util.Set;

/// Bugs of pipelined replication and of `min.insync.racks`.
final class RegionMutants {

  private static final String LONG_LINKS =
      "nodes=3 regions=3 seconds=20 " + Mutant.PLAIN + " faults=";
  private static final String RACKS = "replication.partition.MinInSyncRacks";

  private RegionMutants() {}

  static List<Mutant> all() {
    Edit commitsWhatWasSent =
        in("replication.partition.FollowerProgress", "onFetch").confuses(1, 11);
    return List.of(
        Mutant.of(
                "regions: records in flight count as replicated",
                LONG_LINKS + "none",
                commitsWhatWasSent,
                FrameMutants.UNCHECKED_PROGRESS)
            .caught(1, Set.of("CommittedInRegions", "LeaderCandidateCompleteness")),
        Mutant.of(
                "regions: a leader commits alone",
                LONG_LINKS + "none",
                in("replication.partition.LeaderReplica", "advance")
                    .takes("FollowerProgress.logEndOffset", Long.MAX_VALUE),
                ReplicationMutants.UNCHECKED_COMMIT)
            .caught(1, Set.of("CommittedInRegions")),
        Mutant.of(
                "pipelining: a diverged follower restarts without truncating",
                LONG_LINKS + "kill,cut,pause",
                in("replication.fetcher.PartitionResponses", "process").misreads("continued", true))
            .caught(1, Mutant.APART),
        SceneMutants.of(
            "pipelining: the read position moves the high watermark",
            "ReplicaScenes.recordsInFlightAreNotCommitted",
            commitsWhatWasSent),
        SceneMutants.of(
            "pipelining: unsynced records are acknowledged",
            "ReplicaScenes.unsyncedRecordsAreNotAcknowledged",
            in("replication.partition.FollowerReplica", "position")
                .takes("acknowledgedEnd", Long.MAX_VALUE)),
        SceneMutants.of(
            "pipelining: a response that does not continue the log is appended",
            "ReplicaScenes.aResponseAfterADiscardedOneIsNotAppended",
            in("replication.partition.Following", "onFetched").assumes(2, 0L),
            in("replication.partition.Following", "onFetched").takes("fetchOffset", 0L)),
        SceneMutants.of(
            "regions: one region commits",
            "RackScenes.oneRegionCommitsNothing",
            in(RACKS, "isMet").returns(true)),
        SceneMutants.of(
            "regions: the ISR shrinks to one region",
            "RackScenes.theLastOtherRegionStaysInTheIsr",
            in(RACKS, "allowsShrink").returns(true)),
        SceneMutants.of(
            "regions: a reassignment leaves one region",
            "RackScenes.aReassignmentWaitsForASecondRegion",
            in(RACKS, "allowsJoin").returns(true)));
  }
}

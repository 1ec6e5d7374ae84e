package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;

import java.util.List;
import java.util.Set;

/// Bugs of replication in frames.
final class FrameMutants {

  private static final String THREE = "nodes=3 seconds=10 " + Mutant.PLAIN;
  private static final String STREAM = "replication.frame.FrameStream";
  private static final String FEED = "replication.partition.FrameFeed";
  private static final String LEADER = "replication.partition.LeaderFrames";

  /// For bugs that overstate a follower's progress, so that the simulator has to find them.
  static final Edit UNCHECKED_PROGRESS = in(FEED, "acknowledge").doesNotCall("check");

  private FrameMutants() {}

  static List<Mutant> all() {
    Edit acknowledgesAll =
        in("replication.frame.SentFrames", "acknowledge").assumes(1, Long.MAX_VALUE);
    Edit ignoresSyncs = in(STREAM, "writeFrame").misreads("syncs", false);
    return List.of(
        Mutant.of(
                "frames: a request acknowledges the frames in flight",
                THREE + " regions=3 durability=page-cache faults=none",
                acknowledgesAll)
            .caught(1, Set.of("CommittedInRegions", "LeaderCandidateCompleteness")),
        SceneMutants.of(
            "frames: a row that the disk has refused is acknowledged",
            "DiskScenes.aRowThatCannotBeWrittenIsNotAcknowledged",
            in("replication.fetcher.FrameFetcher", "processRow").ignores("append", "NONE")),
        Mutant.of(
                "frames: an append does not wake the stream",
                THREE + " durability=page-cache faults=none",
                in(FEED, "wakeIf").isEmpty())
            .caught(1, Set.of("AnsweredSoon")),
        Mutant.of(
                "frames: a follower does not report its sync",
                THREE + " durability=fsync faults=none",
                in("replication.fetcher.FrameFetcher", "onSlotChange").doesNotCall("reportStatus"))
            .caught(1, Set.of("AnsweredSoon", "Progress")),
        scene(
            "sent frames count as acknowledged",
            "onlyAcknowledgedFramesAreCommitted",
            acknowledgesAll),
        scene(
            "a slot that has left is acknowledged",
            "aSlotThatLeavesIsNotAcknowledged",
            in("replication.frame.LeaderSlot", "close").doesNotCall("detach")),
        scene(
            "unsynced rows are acknowledged",
            "aSyncingSlotAcknowledgesOnlyItsSyncedOffset",
            ignoresSyncs),
        scene(
            "a slot outlives its leader epoch",
            "aSlotEndsWithItsLeaderEpoch",
            in(FEED, "stays").ignores("obstacle", "NONE")),
        scene(
            "a diverged follower joins",
            "aDivergedFollowerCannotJoin",
            in(LEADER, "isPrefix").returns(true)),
        scene(
            "a former process joins",
            "aJoinOfAFormerProcessIsRefused",
            in(LEADER, "isStale").returns(false)),
        scene(
            "a slot outlives an ordinary fetch",
            "anOrdinaryFetchEndsTheSlot",
            in(LEADER, "evict").isEmpty()),
        scene(
            "an idle follower lags",
            "anIdleFollowerIsCaughtUpAsOfItsLastRequest",
            in("replication.partition.FollowerProgress", "beginIdle").isEmpty()),
        scene(
            "a backlog is not read",
            "aBacklogIsSentInBoundedRows",
            in("replication.frame.FrameQueue", "drainTo").doesNotCall("noteIfBehind")),
        scene(
            "an election loses the deferred high watermark",
            "anElectedFollowerKeepsItsDeferredHighWatermark",
            in("replication.partition.Replica", "become").doesNotCall("applyHighWatermark")));
  }

  private static Mutant scene(String name, String scene, Edit edit) {
    return SceneMutants.of("frames: " + name, "FrameScenes." + scene, edit);
  }
}

package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;
import static io.millrace.simulation.mutant.Edit.inKafka;

import java.util.List;
import java.util.Set;

/// Bugs of cluster links, most of which other mirroring systems have had.
final class LinkMutants {

  static final String PREFIX = "links: ";

  private static final String HALF_MIRRORED =
      "ClosedCutScenes.aHalfMirroredTransactionIsNeitherReadNorCompactedNorKept";
  private static final String DEPENDENT =
      "ClosedCutScenes.transactionsThatDependOnAHalfMirroredOneAreUndoneToo";
  private static final String OFFSETS = "MirrorScenes.topicsPartitionsSettingsAndOffsetsFollow";
  private static final String RULES = "linking.cut.CutRules";
  private static final String LIMITS = "linking.partition.LinkLimits";
  private static final String HISTORY = "linking.partition.LinkedHistory";

  /// About one generated program in ten has such a failover.
  private static final String COPYING =
      """
      scenario nodes=1 clusters=2 seconds=6
      topic events partitions=4
      client idempotent events
      client transactional events
      client copier events
      step 0 at 3 east wan-cut for=2
      step 1 at 4 west links/failover link=east-west
      """;

  private static final String TRIMMING =
      """
      scenario nodes=1 clusters=2 seconds=5 workloads=none
      topic events partitions=4
      client idempotent events
      step 0 at 1.5 east wan-cut for=3
      step 1 at 2 west links/failover link=east-west
      step 2 at 4 west delete-records topic=events partition=0 offset=-1
      step 3 at 4 east delete-records topic=events partition=1 offset=-1
      """;

  private static final String LATE_VIEW =
      """
      run seed=1 loops=1 round-trip-ms=2
      scenario nodes=1 seconds=6 topology=%s
      topic events partitions=4
      client idempotent events
      client regional-consumer events
      step 0 at 0 west stop-client group=events-regional-consumer for=6
      step 1 at 4 west links/failover link=%s
      """;

  private static final String WORKER_BACKLOG =
      """
      run seed=1 loops=1 round-trip-ms=2
      scenario nodes=1 seconds=6 topology=mesh
      topic events partitions=4
      client idempotent events
      client consumer events
      step 0 at 2 north stop-client group=events-consumer for=4
      step 1 at 4 west links/reverse link=north-mesh
      """;

  private LinkMutants() {}

  static List<Mutant> all() {
    return List.of(
        scene(
            "a colliding producer id is taken for a retry",
            "SwitchScenes.aRetryIsDroppedButAnotherProducerWithTheSameIdIsStored",
            in("linking.partition.PromotedProducers", "beforeAppend")
                .takes("hasProducerId", false)),
        scene(
            "the mirror's leader epoch is below the source's",
            "MirrorScenes.aMirrorHasTheSameBatchesAfterElectionsOnBothSides",
            inKafka("controller.LinkRecords", "change").passes(0, "assign"),
            in("linking.mirror.MirrorShard", "raiseEpoch").isEmpty()),
        scene(
            "both clusters write in the same leader epoch",
            "SwitchScenes.aTailIsFoundAfterElectionsAtTheIsolatedPrimary",
            in("linking.coordinator.TopicModes", "change").passes(2, "addExact")),
        scene(
            "a switch ignores that the source topic was re-created",
            "MirrorScenes.aRecreatedSourceTopicStopsItsMirrorAndDestroysNothing",
            in("linking.operation.LinkChanges", "planSwitch").takes("isEmpty", true)),
        scene(
            "a retention gap at the source is not recognized",
            "MirrorScenes.onlyTheSourceMovesTheLogStart",
            in("linking.mirror.MirrorRepair", "toSourceStart").takes("longValue", 0L)),
        scene(
            "the mirror deletes what the source still has",
            OFFSETS,
            in("linking.mirror.MirrorShard", "assign").misreads("sourceStart", 1L)),
        scene(
            "healing keeps a log that was compacted in favor of its tail",
            "LinkStorageScenes.healingRestoresAValueThatTheTailHadReplaced",
            in(HISTORY, "truncationTarget").takes("mayBeCompacted", false)),
        scene(
            "healing keeps a log that was compacted in favor of an undone transaction",
            "LinkStorageScenes.healingRestoresAValueThatAnUndoneTransactionHadReplaced",
            in("linking.mirror.MirrorRepair", "firstAffectedByCompaction")
                .takes("mayBeCompacted", false)),
        scene(
            "a share group is copied into a diverged tail",
            "MirrorGuardScenes.healingRewindsAShareGroupWhenItsMembersHaveLeft",
            in("linking.sync.ShareGroupSync", "retainVerified").takes("verified", true)),
        scene(
            "a truncated tail returns from tiered storage",
            "LinkStorageScenes.remoteSegmentsAreMirroredAndATieredTailIsSaved",
            in("tiering.host.TierPolicy", "hasJustTruncated").returns(false)),
        scene(
            "a new copy reuses compacted remote segments",
            "LinkStorageScenes.aTieredMirrorThatMissedATombstoneCopiesAgain",
            in("tiering.MirrorDiscard", "discard").takes("isEmpty", true)),
        scene(
            "a restored source is appended to the mirror",
            "LostHistoryScenes.aRestoredSourceWithOtherRecordsStopsItsMirror",
            in("linking.mirror.Verification", "accepts").doesNotCall("decide")),
        scene(
            "the RPO of an idle partition grows",
            "MirrorGuardScenes.anIdlePartitionStaysCurrentWhenItsLeaderEpochRises",
            in("linking.mirror.MirrorFetcher", "handleOmitted").isEmpty()),
        scene(
            "an offline replica keeps its old copy",
            "LinkStorageScenes.aReplicaThatWasOfflineAlsoCopiesAgain",
            in(HISTORY, "mustCopyAgain").returns(false)),
        scene(
            "the last mirror of a chain ignores a new copy",
            "ChainScenes.theLastMirrorCopiesAgainOnce",
            in("linking.state.NewCopy", "isDue").returns(false)),
        scene(
            "an offline replica of a chain's last mirror ignores a new copy",
            "ChainScenes.aReplicaOfTheLastMirrorThatWasOfflineCopiesAgain",
            in("linking.state.NewCopy", "lastFollowedMs").returns(0L)),
        scene(
            "healing relies on the source's compacted transaction index",
            "LinkStorageScenes.aCommitIsReportedAfterTheNewPrimaryHasCompactedItsAbortedCopy",
            in("linking.mirror.SourceOutcomes", "findAborted").takes("contains", true)),
        scene(
            "a replica that missed the healing keeps its compacted log",
            "LinkStorageScenes.aReplicaThatMissedTheHealingAndTheFailbackRestoresItsValues",
            in(HISTORY, "mayHaveMissedHealing").returns(false)),
        scene(
            "a mirror of a mirror claims whole transactions",
            "ThirdClusterScenes.transactionsAreWholeOnlyWhileTheSourceIsThePrimary",
            in("linking.atomicity.SourceLogs", "withoutMirrors").takes("contains", false)),
        scene(
            "records that the source lost are truncated without a report",
            "ClosedCutScenes.recordsThatTheSourceLostAreSavedAndTheCutStartsAgain",
            in("linking.tail.SideTopicSaver", "copy").takes("records", 0L)),
        scene(
            "a tail continues after the records of another",
            "TailScenes.anUnfinishedTailWithAHigherStartHidesNoRecord",
            in("linking.tail.SideWriter", "isCopy").returns(true)),
        scene(
            "a tail is truncated after its copy was trimmed",
            "TailScenes.aTailIsSavedAgainIfItsCopyIsTrimmedBeforeTheTruncation",
            in("linking.tail.SideWriter", "requireUnchanged").isEmpty()),
        scene(
            "the RPO omits an outage whose commits wait for the cut",
            "ClosedCutScenes.theRpoIncludesTheOutageUntilTheCutHasPassedItsCommits",
            in("linking.mirror.RecoveryPoints", "onFetched").isEmpty()),
        scene(
            "healing trusts the leader epochs of a compacted log",
            "TailScenes.recordsBelowATailAreSavedIfTheSourceHasCompactedTheirOffsets",
            in("linking.mirror.LogComparer", "verifyBelow").takes("mayBeCompacted", false)),
        scene(
            "healing trusts a log that was compacted after an undone abort",
            "TailScenes.aTailThatAbortedATransactionLeavesNoGapInACompactedLog",
            in("linking.mirror.MirrorRepair", "mayUndoAbort").returns(false)),
        scene(
            "group offsets pass the log end",
            OFFSETS,
            in("linking.sync.GroupSync", "within").takes("endOffset", Long.MAX_VALUE),
            in("linking.atomicity.OffsetGate", "within")
                .takes("PartitionCut.offset", Long.MAX_VALUE)),
        scene(
            "group offsets stay above a truncation",
            "MirrorGuardScenes.healingRewindsAllGroupsOnceDespiteCrashes",
            in("linking.sync.OffsetRewinder", "lowered").takes("hasNext", false)),
        scene(
            "a rewound group reads the diverged tail again",
            "MirrorGuardScenes.aRewoundGroupDoesNotReadTheTailAgain",
            in(HISTORY, "readLimit").returns(Long.MAX_VALUE)),
        scene(
            "group offsets overwrite a live group",
            OFFSETS,
            in("linking.owner.Ownership", "isCopied").returns(true)),
        scene(
            "a cluster mirrors a copy of its own topic",
            "MirrorScenes.operatorMistakesAreRefusedWithTheirReason",
            in("linking.sync.TopicSelection", "obstacle").isEmpty()),
        scene(
            "a cluster mirrors the mirror of a topic that it has deleted",
            "DeletedLinkScenes.aDeletedTopicIsCopiedBackOnlyWhileItsMirrorHasNoLink",
            in("linking.sync.TopicSync", "mayBeMirror").returns(false)),
        scene(
            "a half-mirrored transaction keeps its marker",
            HALF_MIRRORED,
            in("linking.atomicity.MirrorLeaders", "findTarget")
                .takes("PartitionCut.offset", Long.MAX_VALUE)),
        scene(
            "the cut does not wait for all markers",
            HALF_MIRRORED,
            in(RULES, "hasAllMarkers").returns(true)),
        scene(
            "the cut keeps a commit without its records",
            DEPENDENT,
            in(RULES, "hasRecords").returns(true)),
        scene(
            "the cut keeps a commit without its input",
            DEPENDENT,
            in(RULES, "hasInput").returns(true)),
        scene(
            "a record is appended without the lease",
            "LeaseScenes.theLeaseFencesCommitsOfTransactionsAndOffsets",
            in("linking.partition.LinkedAppends", "fence").takes("lacksLease", false)),
        scene(
            "readers and compaction pass the cut",
            HALF_MIRRORED,
            in("replication.partition.Replica", "limitLog").isEmpty()),
        scene(
            "a failover does not wait for the lease",
            "LeaseScenes.aFailoverEndsTheLeaseOfAPrimaryThatStillReachesTheWitness",
            in("linking.lease.LeaseCoordinator", "hasExpired").returns(true)),
        Mutant.of(
                PREFIX + "a failover aborts per partition",
                COPYING,
                in("linking.atomicity.CutFailover", "advance").takes("noneMatch", true))
            .caught(1, Set.of("TransactionsStayWhole", "GroupsSkipNothing")),
        Mutant.of(
                PREFIX + "a failover keeps outdated group offsets",
                COPYING,
                in("linking.cut.ClosedCut", "applyGroupOffsets").isEmpty())
            .caught(1, Set.of("GroupsSkipNothing")),
        Mutant.of(
                PREFIX + "mirrored records are saved as diverged after a trim",
                TRIMMING,
                in("linking.ledger.Ledger", "demotion").isEmpty(),
                in("linking.tail.Tail", "hasDiverged").returns(true))
            .caught(1, Set.of("ReportsAreExact")),
        Mutant.of(
                PREFIX + "a report omits a deleted tail",
                TRIMMING,
                in("linking.ledger.Gaps", "add").takes("anyMatch", true))
            .caught(1, Set.of("ReportsAreExact")),
        scene(
            "a tail follows a trim of the new primary",
            "DeletedSwitchScenes.onlyTheTailIsSavedAfterTheNewPrimaryHasTrimmed",
            in("linking.mirror.MirrorShard", "hasUnmatchedWrites").returns(false)),
        scene(
            "a mirror trusts an epoch that ends in a compacted gap",
            "DeletedSwitchScenes.aSecondMirrorDropsATailAtOffsetsThatItsSourceHasCompacted",
            in("linking.mirror.MirrorShard", "compareRecords").misreads("precedesSwitch", false)),
        Mutant.of(
                PREFIX + "a mesh copies the offsets of a view",
                LATE_VIEW.formatted("mesh", "east-mesh"),
                in("linking.state.Link", "selectsGroup").returns(true))
            .caught(1, Set.of("GroupsSkipNothing")),
        Mutant.of(
                PREFIX + "a two-way link moves a view at a failover",
                LATE_VIEW.formatted("two-way", "east-west"),
                in("linking.owner.TwoWayLink", "isView").returns(false))
            .caught(1, Set.of("GroupsSkipNothing")),
        Mutant.of(
                PREFIX + "a worker resumes a moved topic at its end",
                WORKER_BACKLOG,
                in("linking.sync.GroupSync", "within").takes("offset", Long.MAX_VALUE))
            .caught(1, Set.of("GroupsSkipNothing")),
        scene(
            "a transaction commits input from before a switch",
            "WorkerScenes.aMeshRefusesWorkThatBeganBeforeASwitch",
            in("coordination.group.CopiedOffsetFilter", "check").isEmpty()),
        scene(
            "a view misses a transaction whose abort is undone",
            "ActiveActiveScenes.aViewIsRewoundToATransactionThatOnlyAnOverruledFailoverAborted",
            in("linking.mirror.MirrorRepair", "firstUnread").takes("isEmpty", true)),
        scene(
            "a member keeps its position across two switches",
            "WorkerScenes.aMemberThatHasMissedTwoSwitchesIsRemoved",
            in("linking.owner.ClientFence", "removeMembers").takes("disjoint", true)),
        scene(
            "a switch waits for the timeout of pending offsets",
            "WorkerScenes.openTransactionsDelayNoSwitchForThreeSeconds",
            in("linking.state.Link", "hasMoved").returns(false)),
        scene(
            "a mesh drops a worker without consent",
            "WorkerScenes.aWorkerIsRemovedOnlyWithConsent",
            in("linking.owner.MeshWorkers", "removals").takes("selectsGroup", true)),
        seeded(
                "a former primary drops its tail",
                2,
                in("linking.tail.SideTopicSaver", "copy").takes("records", 0L))
            .caught(1, Set.of("KeptOrReported")),
        seeded("a primary ignores its lease", 3, in(LIMITS, "lacksLease").returns(false))
            .caught(1, Set.of("OneClusterWrites")));
  }

  private static Mutant scene(String name, String scene, Edit... edits) {
    return SceneMutants.of(PREFIX + name, scene, edits);
  }

  private static Mutant seeded(String name, int clusters, Edit edit) {
    return Mutant.of(PREFIX + name, "nodes=1 seconds=12 faults=none clusters=" + clusters, edit);
  }
}

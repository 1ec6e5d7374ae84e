package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;

import java.util.List;
import java.util.Set;

/// Bugs that random runs seldom come by: each has its own scene.
final class SceneMutants {

  private SceneMutants() {}

  static Mutant of(String name, String scene, Edit... edits) {
    return new Mutant(name, Garden.SCENE + scene, 1, Set.of("Scene"), List.of(edits));
  }

  static List<Mutant> all() {
    return List.of(
        of(
            "the high watermark waits for a removed replica",
            "DiskScenes.writesResumeWithinASecondOfADirectoryFailure",
            in("replication.BrokerServices", "isDirectoryOffline").takes("hasOnlineDir", true),
            in("replication.partition.FollowerProgress", "onIsr").isEmpty()),
        of(
            "a replica of a failed directory rejoins the ISR",
            "DiskScenes.anIdleReplicaOfAFailedDirectoryStaysOutOfTheIsr",
            in("replication.BrokerServices", "isDirectoryOffline").takes("hasOnlineDir", true),
            in("replication.fetcher.ReplicaFetchers", "unfollow").isEmpty(),
            // In frames, an offline replica gives up its slot without the fetchers.
            in("replication.limits.ReplicationSettings", "usesFrames").returns(false)),
        of(
            "groups get no offsets for added partitions",
            "GrowthScenes.groupsThatReadTheTopicStartAddedPartitionsAtZero",
            in("spi.TopicGrowth", "checkEnabled").returns(false)),
        of(
            "a missing log is created empty",
            "DiskScenes.theOnlyCopyReturnsWithItsDisk",
            in("replication.MissingReplicas", "check").isEmpty()),
        of(
            "a missing log was never added to the inventory",
            "DiskScenes.theOnlyCopyReturnsWithItsFolder",
            in("directories.ReplicaInventory", "onChange").isEmpty()),
        of(
            "a directory move confirms an inferred log start",
            "LostFileScenes.aHeadIsRegainedBeforeItsLogMoves",
            in("replication.partition.LogSwap", "awaitsHeadComparison").returns(false)),
        of(
            "a corrupt follower truncates without a save",
            "TrashScenes.aCorruptFollowerSavesItsLaterRecords",
            in("trash.Trash", "saveTail").takes("isEnabled", false)),
        of(
            "a saved tail blocks a truncation on a full disk",
            "TrashScenes.aCorruptFollowerRejoinsWithoutSpaceForItsRecords",
            in("trash.LogTrash", "releaseTails").returns(false)),
        of(
                "trimmed segments are deleted before the trash has linked them",
                "TrashScenes.trimmedTransactionsKeepTheirOutcome",
                in("trash.HeadItem", "keepIfNeeded").isEmpty())
            .caught(1, Set.of("Scene: io.millrace.runtime.Invariant$Violation: trash invariant 7")),
        of(
            "a restore omits the offsets of a planned group",
            "InterruptedUndoScenes.aRestoreIsRefusedIfAPlannedGroupWouldLackItsOffsets",
            in("trash.feature.RestoreHandler", "requireOffsets").isEmpty()),
        of(
            "purged offsets return with a broker",
            "InterruptedUndoScenes.aPurgeErasesSavedOffsetsOnABrokerThatReturns",
            in("trash.feature.TrashCalls", "discard").takes("isEmpty", true)),
        of(
            "a deleted log enters the trash before it is synced",
            "TrashPowerScenes.partitionsThatShareTheSyncsOfADeletionKeepTheirRecords",
            in("directories.LogDeletion", "prepare").takes("syncsBeforeAck", false)),
        of(
            "a full disk evicts the logs of a running restore",
            "InterruptedUndoScenes.aFullDiskSparesTheCopiesOfARunningRestore",
            in("trash.Staging", "isAwaited").returns(false)),
        of(
            "a continued restore discards records that it lacks",
            "InterruptedUndoScenes.aContinuedRestoreKeepsAnEntryThatHasGrown",
            in("trash.feature.PendingRestore", "lacksRecordsOf").returns(false)),
        of(
            "a trash copy that follows an eviction counts as complete",
            "TrashScenes.aCopyThatFollowsAnEvictionIsNoSource",
            in("trash.HeadItem", "lackingOffsets").returns(0L)),
        of(
            "a restart forgets the gaps of an evicted trash copy",
            "TrashScenes.aRestartRemembersTheGapsOfAnEvictedCopy",
            in("trash.GapMarker", "load").isEmpty()),
        of(
            "a transaction commits without a topic that is in the trash",
            "TrashTransactionScenes.aCommitBeforeTheRestoreIsAborted",
            in("coordination.transaction.TransactionCoordinator", "protect").isEmpty()),
        of(
            "the journal keeps erased records",
            "ErasureScenes.aDeletionCoversReplicasThatHaveMovedAway",
            in("log.journal.Journal", "requestWipe").isEmpty()),
        of(
            "connections of silent clients stay open",
            "DiskScenes.replicasConvergeWhenClientsFallSilent",
            in("network.request.connection.WireConnection", "closeIfIdle").isEmpty()),
        of(
            "a time index leads behind the record",
            "LogScenes.recordsAreFoundByTheirTime",
            in("log.segment.TimeIndex", "below").isOff("Entry.timestampMs", -20)),
        of(
            "a partial flush promises the indexes",
            "LogScenes.aPartialFlushPromisesNoIndexes",
            in("log.LogFlusher", "completeFlush").takes("isFull", true)),
        of(
            "retention by size takes a segment too many",
            "LogScenes.retentionKeepsTheSizeAskedFor",
            in("log.Retention", "beyondSize").isOff("LogSegments.size", 1 << 14)),
        of(
            "retention takes the segment at the high watermark",
            "LogScenes.retentionStopsAtTheHighWatermark",
            in("log.Retention", "mayGo").isOff("endOffset", -1)),
        of(
            "compaction takes tombstones at once",
            "LogScenes.tombstonesGoWhenTheirTimeIsOver",
            in("log.compact.Survivors", "isOver").takes("isPresent", true),
            in("log.compact.Survivors", "isOver").takes("getAsLong", 0L)),
        of(
            "compaction keeps tombstones for ever",
            "LogScenes.tombstonesGoWhenTheirTimeIsOver",
            in("log.compact.Survivors", "isOver").takes("isPresent", false)),
        of(
            "compaction takes the last record of a key, too",
            "LogScenes.compactionKeepsTheLastRecordOfEachKey",
            in("log.compact.Survivors", "stays").takes("get", Long.MAX_VALUE)),
        of(
            "stores a client's batch with a wrong checksum",
            "LogScenes.aCorruptBatchIsRefused",
            in("log.append.LeaderValidator", "soundSize").takes("BatchHeader.checksumHolds", true)),
        of(
            "keeps producers of what it cut",
            "LogScenes.aTruncatedBatchIsStoredAgain",
            in("log.LogTruncation", "cut").doesNotCall("afterTruncation")),
        of(
            "does not recognize a retry behind more than five batches",
            "LogScenes.anOldRetryIsADuplicate",
            in("log.producer.ProducerTable", "check").takes("isBehind", false)),
        of(
            "sequence numbers do not wrap",
            "LogScenes.sequencesWrap",
            in("log.format.BatchHeader", "lastSequence").isOff("addToSequence", 1)),
        of(
            "takes the marker of a former coordinator",
            "LogScenes.aFormerCoordinatorEndsNothing",
            in("log.producer.ProducerTable", "checkMarker").misreads("coordinatorEpoch", 0)),
        of(
            "a follower joins before it has the leader's epoch",
            "ReplicaScenes.joinsWithAllOfTheEpoch",
            in("replication.partition.LeaderReplica", "maybeExpand").misreads("epochStart", 0L)),
        of(
            "a broker asks to be unfenced before it is ready",
            "NodeScenes.isUnfencedWhenItIsReady",
            in("metadata.broker.BrokerLifecycle", "heartbeat").passes(false, "setWantFence")),
        of(
            "a restarted broker ignores the delay of its loops",
            "RejoinScenes.anOverloadedBrokerReturnsSlowlyButInBoundedTime",
            in("server.rejoin.Rejoin", "isPrompt").returns(true)),
        of(
            "a new leader refuses the validation of a consumer that a hint has sent early",
            "RollingRestartScenes.noClientBacksOff",
            in("server.api.data.EpochWait", "mayWait").returns(false)),
        of(
            "a restarted broker leads during a cut",
            "RejoinScenes.aBrokerThatIsCutOffFromALeaderDoesNotLead",
            in("server.rejoin.Rejoin", "reachesLeaders").returns(true)),
        of(
            "the balancer elects a restarted broker",
            "RejoinScenes.theBalancerWaitsForARaisedDelayToo",
            in("server.balancer.RecentRestarts", "contains").returns(false)),
        of(
            "an isolated coordinator closes the other connection of a member",
            "IsolatedCoordinatorScenes.aMemberKeepsItsOtherConnectionWhileTheOtherNodesPause",
            in("network.request.connection.IsolationDisconnect", "isGroupMember").returns(false)),
        of(
            "a deferred join ignores that the partition needs it",
            "RejoinScenes.theFailureOfAnotherBrokerEndsTheWait",
            in("replication.DeferredJoins", "isLeaving").returns(false),
            in("replication.partition.Following", "mayDeferJoin").takes("needsReplicas", false),
            in("replication.partition.LeaderReplica", "isStable").takes("needsReplicas", false)),
        of(
            "counts a replica that is about to join",
            "ReplicaScenes.countsWhenTheMetadataSaysSo",
            in("replication.partition.Replica", "underMinInSync")
                .isOff("effectiveMinInSyncReplicas", -1),
            ReplicationMutants.UNCHECKED_COMMIT),
        of(
            "a refused change of the in-sync replicas stays open",
            "ReplicaScenes.aRefusedJoinIsAskedForAgain",
            in("replication.report.IsrReports", "takeResult").doesNotCall("onRejected")),
        of(
            "the journal brings back what was truncated",
            "LogScenes.theJournalBringsNothingBackThatWasTruncated",
            in("log.journal.Coverage", "withdraw").doesNotCall("Claim.delete")),
        of(
            "takes what a former leader has sent",
            "ReplicaScenes.anAnswerOfAFormerEpochIsNotTaken",
            in("replication.partition.Following", "onFetched").passes(3, "Replica.follower")),
        of(
            "goes back to the leader's end of another epoch",
            "ReplicaScenes.aFollowerGoesBackToTheCommonEpoch",
            in("log.history.Histories", "commonEndLimit").takes("EpochEnd.endOffset", 20L)));
  }
}

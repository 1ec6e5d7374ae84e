package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;

import java.util.List;
import java.util.Set;

/// Bugs of share groups.
final class QueueMutants {
  private static final String WINDOW = "sharing.window.DeliveryWindow";
  private static final String STATE = "sharing.partition.StoredState";
  private static final String ORDER = "sharing.window.KeyOrder";
  private static final String CALM = "workloads=queue seconds=15 faults=none";
  private static final Set<String> JOBS = Set.of("JobsFinishOnce", "ReadsAgree", "Violation");

  private QueueMutants() {}

  private static Mutant scene(String name, String scene, Edit... edits) {
    return SceneMutants.of("a queue " + name, "QueueScenes." + scene, edits);
  }

  private static Mutant orderScene(String name, String scene, Edit... edits) {
    return SceneMutants.of("an ordered queue " + name, "OrderScenes." + scene, edits);
  }

  static List<Mutant> all() {
    return List.of(
        scene(
            "archives after a failed dead letter",
            "aDeadLetterOutlastsFailedWritesAndARestart",
            in("sharing.letter.DeadLetterSender", "write").doesNotCall("maybeThrow")),
        scene(
            "discards a pending letter without consent",
            "aPendingDeadLetterIsNotDiscardedWithoutConsent",
            in("admin.change.QueueRules", "disables").returns(false)),
        scene(
            "loads ARCHIVING as ARCHIVED",
            "aDeadLetterOutlastsFailedWritesAndARestart",
            in(STATE, "onRead").takes("forId", "ARCHIVED")),
        scene(
            "copies records of any size",
            "anOversizedRecordGetsALetterWithoutItsValue",
            in("sharing.letter.DeadLetterSender", "build").assumes(2, Integer.MAX_VALUE)),
        scene(
            "does not wake fetches after a step",
            "aReleasedRecordGoesToTheLongestWaitingFetch",
            in("sharing.partition.SharePartition", "onChange").doesNotCall("run")),
        scene(
            "applies a late write",
            "aLateWriteDoesNotLowerTheStartOffset",
            Edit.inKafka("coordinator.share.ShareCoordinatorShard", "generateShareStateRecord")
                .takes("ShareGroupOffset.startOffset", -1L)),
        scene(
            "applies a late initialization",
            "aLateWriteDoesNotLowerTheStartOffset",
            in("coordination.share.ShareShards", "initialize")
                .takes("PartitionResult.startOffset", -1L)),
        scene(
            "replays only the last state update",
            "aRestartContinuesInsideABatch",
            in("coordination.replay.ScannedWindow", "of").takes("equals", true)),
        scene(
            "rounds a stored range to its batch",
            "aRestartContinuesInsideABatch",
            in(STATE, "onRead").takes("firstOffset", 0L)),
        scene(
            "ignores the log start",
            "retentionPassesLockedRecords",
            in(WINDOW, "onLogStart").isEmpty()),
        scene(
            "forgets deleted records at a leader change",
            "retentionOfUnfinishedRecordsIsReportedBeforeAndAfter",
            in("coordination.share.HistoryShard", "keepHistories").doesNotCall("forEach")),
        scene(
            "keeps the state of lost records",
            "recordsThatReplaceLostOnesAreDelivered",
            in(STATE, "load").takes("offset", Long.MAX_VALUE)),
        scene(
            "ends a session with its old connection",
            "closingAnOldConnectionKeepsTheNewSession",
            in("sharing.session.SessionTable", "update").doesNotCall("unbind")),
        scene(
            "does not count crashes as deliveries",
            "onlyTheRecordThatCrashesWorkersIsDeadLettered",
            in(WINDOW, "release").takes("deliveries", 0)),
        scene(
            "retries a bad record with its neighbours",
            "onlyTheRecordThatCrashesWorkersIsDeadLettered",
            in(WINDOW, "acquire").takes("deliveryLimit", 99)),
        scene(
            "overflows its window",
            "releasesDoNotWidenTheWindow",
            in(WINDOW, "room").takes("hasBackoff", true)),
        scene(
            "misses a reset",
            "aResetReachesALeaderWithAnOpenSession",
            in(STATE, "verify").doesNotStore("readWanted"),
            in(STATE, "verify").doesNotStore("verified")),
        scene(
            "ignores its delay",
            "aDelayAlsoEndsForTimestampsInTheFuture",
            in("sharing.partition.RecordAcquirer", "isDelayed").returns(false)),
        scene(
            "unloads unfinished records",
            "healthNamesTheRecordThatHoldsAnIdleWindow",
            in("sharing.partition.SharePartition", "checkIdle").takes("amount", 0L)),
        scene(
            "keeps an outdated back-off",
            "aShorterBackoffAppliesToWaitingRecords",
            in(WINDOW, "shortenBackoffs").isEmpty()),
        scene(
            "counts finished records as lag",
            "theLagOperationCountsUnfinishedRecords",
            in("management.lag.ShareOffsets", "add").takes("lag", -1L)),
        scene(
            "reports a negative lag",
            "aStartOffsetBeyondTheEndHasNoLag",
            in("coordination.share.ShareLag", "clamp").doesNotCall("forEach")),
        scene(
            "hides a position beyond the log end",
            "aPositionBeyondTheLogEndIsReported",
            in("sharing.partition.WindowStatus", "of").takes("logEndOffset", Long.MAX_VALUE)),
        scene(
            "accepts any dead-letter topic",
            "anIllegalDeadLetterTopicIsRefused",
            in("metadata.controller.ConfigurationRules", "checkDeadLetterTopic").isEmpty()),
        scene(
            "leaks sessions",
            "aSessionBeyondTheLimitWaitsForAFreeOne",
            in("sharing.session.SessionTable", "close").takes("decrementAndGet", 0)),
        scene(
            "bypasses quotas",
            "aQuotaDelaysFetchesAndWithholdsNoLockedRecords",
            in("network.request.connection.MessageAnswer", "fetchedBytes").returns(0L)),
        SceneMutants.of(
            "a queue lets a late write undo a retry",
            "FailedRecordScenes.aWriteFromBeforeARetryDoesNotUndoIt",
            in("coordination.share.HistoryShard", "retry").takes("generation", -1)),
        SceneMutants.of(
            "a queue forgets failed records at a reset",
            "FailedRecordScenes.aResetKeepsTheFailedRecordsBeforeItsOffset",
            in("coordination.share.HistoryShard", "initializeState").doesNotCall("addTo")),
        Mutant.of(
                "a queue drops its failed records",
                CALM,
                in("coordination.share.FailedRecordTable", "replay").isEmpty())
            .caught(4, JOBS),
        orderScene(
            "forgets its holds at a second restart",
            "aLockIsAssumedThroughTwoRestarts",
            in("coordination.share.ShareHistory", "withHeldKeys").takes("isEmpty", true)),
        orderScene(
            "assumes no locks of a former leader",
            "aLockIsAssumedThroughTwoRestarts",
            in("sharing.partition.LockHandover", "onLoaded").isEmpty()),
        orderScene(
            "gives all keys to one worker",
            "workersDivideTheReadyKeys",
            in("sharing.partition.SharePartition", "acquire").misreads("sessions", 1)),
        orderScene(
            "frees a key before the commit",
            "aSuccessorWaitsUntilTheAcknowledgementIsOnDisk",
            in(ORDER, "onTransition").calls("advance", "awaitCommit")),
        Mutant.of(
                "an ordered queue holds no key after a lost lock",
                CALM,
                in(ORDER, "onLockLost").isEmpty())
            .caught(2, Set.of("KeysStayInOrder")),
        Mutant.of(
                "an ordered queue wakes no fetch at the commit",
                CALM,
                in(STATE, "complete").doesNotCall("onChange"))
            .caught(2, Set.of("ReadyRecordsMove")),
        Mutant.of(
                "a queue hashes only a part of its coordinator key",
                CALM,
                in("coordination.share.ShareCoordinatorHost", "shardOf")
                    .calls("groupId", "asCoordinatorKey"))
            .caught(1, Mutant.STUCK),
        Mutant.of(
                "a queue delivers aborted records",
                CALM,
                in("sharing.partition.BatchCursor", "isDeliverable").takes("touches", false))
            .caught(1, JOBS),
        Mutant.of("a queue accepts without a lock", CALM, in(WINDOW, "check").returns("NONE"))
            .caught(1, JOBS),
        Mutant.of(
                "a queue confirms before the commit",
                "workloads=queue faults=kill,cut,pause",
                in(STATE, "whenStored").takes("hasChanges", false),
                in(STATE, "whenStored").misreads("inFlight", false))
            .caught(1, JOBS));
  }
}

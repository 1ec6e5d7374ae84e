package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;

import java.util.List;
import java.util.Set;

/// Bugs of a node that trusts its own files, clock or earlier role. Random faults find each.
final class IncidentMutants {
  private static final String WITH = "seconds=10 workloads=idempotent,reader faults=";
  private static final String ALONE = "seconds=10 workloads=none faults=";
  private static final String LAST_COPY = "nodes=5 seconds=4 workloads=none faults=last-copy";
  private static final String RESTORE = "nodes=3 seconds=10 workloads=none faults=restore-metadata";

  private IncidentMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "repairs during a rack outage",
                "nodes=8 " + WITH + "lost-broker",
                in("server.balancer.Failure", "outage").takes("anyMatch", false))
            .caught(1, Set.of("LostBroker")),
        Mutant.of(
                "deletes a moved replica too early",
                "nodes=5 " + WITH + "lost-broker",
                in("trash.feature.MovedReplicaChecks", "isReplicated").returns(true))
            .caught(1, Set.of("LostBroker")),
        Mutant.of(
                "a crashed leader waits for a lost replica although another has reported",
                """
                scenario nodes=3 seconds=5 workloads=idempotent faults=permanent-crash,kill
                step 0 at 1 east permanent-crash node=3 other=1 for=1 detail=0
                step 1 at 3 east kill node=1 other=2 for=0.5 detail=0
                step 2 at 3.01 east kill node=2 other=1 for=0.5 detail=0
                """,
                in("replication.partition.LogComparison", "hasEnoughReports").returns(false))
            .caught(1, Set.of("MajorityProgresses")),
        Mutant.of(
                "a broker is elected before it has reported its missing logs",
                """
                scenario nodes=3 seconds=8 workloads=none faults=restore-metadata
                topic events partitions=4
                client idempotent events
                step 0 at 1 east restore-metadata node=1 other=2 for=1.8 detail=0
                step 1 at 4.5 east delete-topics topic=events
                """,
                in("replication.MissingReplicas", "whenReported").takes("isEmpty", true))
            .caught(1, Mutant.STUCK),
        Mutant.of(
                "takes the end of any moved replica for uncommitted",
                LAST_COPY,
                in("trash.feature.MovedReplicaChecks", "isRestUncommitted").returns(true))
            .caught(5, Set.of("LastCopy")),
        Mutant.of(
                "deletes a moved replica without asking its leader",
                LAST_COPY,
                in("trash.StrayLogs", "mark").takes("endOffset", 0L))
            .caught(5, Set.of("LastCopy")),
        Mutant.of(
                "a running broker deletes a reassigned replica at once",
                LAST_COPY,
                in("trash.Trash", "keepReassigned").returns(false))
            .caught(5, Set.of("LastCopy")),
        Mutant.of(
                "trusts a restored replica",
                WITH + "restore-node",
                in("replication.partition.LogComparison", "isExempt").returns(true))
            .caught(4, Mutant.LOST),
        Mutant.of(
                "trusts restored metadata",
                "nodes=1 seconds=10 workloads=none faults=restore-metadata",
                in("metadata.broker.RestoreCheck", "raise").takes("nextEra", 0L))
            .caught(1, Mutant.LOST),
        Mutant.of(
                "a restore applies an old retention",
                RESTORE,
                in("server.RestorePolicy", "extend").takes("isUnconfirmed", false))
            .caught(2, Mutant.LOST),
        Mutant.of(
                "a restore elects from an old ISR",
                RESTORE,
                in("directories.DirectoryLoad", "open").takes("isRestored", false))
            .caught(3, Mutant.LOST),
        Mutant.of(
                "a restore creates an empty log for a moved partition",
                RESTORE,
                in("replication.MissingReplicas", "onLoaded").assumes(2, 0))
            .caught(4, Mutant.LOST),
        Mutant.of(
                "a restore does not report the log of a newer topic",
                RESTORE,
                in("directories.UnlistedLogs", "mark").isEmpty())
            .caught(5, Mutant.LOST),
        Mutant.of(
                "a restore opens a tiered log as a local one",
                RESTORE,
                in("directories.DirectoryLoad", "hasLostTiering").returns(false))
            .caught(6, Mutant.LOST),
        Mutant.of(
                "a restore deletes the remote segments of a newer topic",
                RESTORE,
                in("tiering.catalog.PartitionSegments", "isDeletedIn").takes("count", 0))
            .caught(7, Set.of("OutdatedMetadata")),
        Mutant.of(
                "trusts a quorum of empty voters",
                WITH + "empty-voters",
                in("metadata.identity.ClusterIncarnation", "differ").returns(false),
                in("metadata.raft.CommittedHistory", "contradicts").returns(false),
                in("metadata.raft.CommittedHistory", "checkLogEnd").isEmpty())
            .caught(1, Set.of("EmptyVoters", "ImagesAgree")),
        Mutant.of(
                "trusts a clone",
                WITH + "clone",
                in("metadata.identity.RunningProcesses", "onMessage").isEmpty(),
                in("metadata.controller.BrokerRestarts", "replaces").returns(true))
            .caught(1, Set.of("NodeClone")),
        Mutant.of(
                "trusts a log with a missing segment",
                WITH + "missing-file",
                in("log.SegmentInventory", "load").returns(0L))
            .caught(10, Set.of("ReadsAgree", "KeptOrReported", "Progress")),
        Mutant.of(
                "trusts a wrong clock",
                WITH + "wrong-clock",
                in("server.clock.VerifiedClock", "expiryMs").takes("agree", true))
            .caught(3, Mutant.LOST),
        Mutant.of(
                "trusts an empty replica after an unclean election",
                ALONE + "lost-replicas",
                in("replication.partition.LogComparison", "isExempt").takes("logEndOffset", 1L))
            .caught(2, Mutant.LOST),
        Mutant.of(
                "an impaired replica leaves a single copy in sync",
                ALONE + "second-failure",
                in("metadata.impairment.Redundancy", "survivesFailure").returns(true))
            .caught(1, Set.of("OneFailureIsSurvivable")),
        Mutant.of(
                "an impaired replica leaves all copies in one zone",
                ALONE + "second-failure",
                in("metadata.impairment.Redundancy", "survivesFailure").takes("countRegions", 2))
            .caught(1, Set.of("OneFailureIsSurvivable")),
        Mutant.of(
                "trusts files that were restored in place",
                ALONE + "restore-files",
                in("log.shutdown.BootNote", "isRestoredInPlace").returns(false))
            .caught(7, Mutant.LOST),
        Mutant.of(
                "trusts a restored replica after a directory move",
                ALONE + "restore-files",
                in("replication.partition.LogSwap", "copyFreshness").isEmpty(),
                in("replication.partition.LogSwap", "promote").takes("freshness", "CURRENT"))
            .caught(6, Mutant.LOST),
        Mutant.of(
                "takes a cold follower for one without the records",
                ALONE + "restore-files",
                in("replication.partition.Reads", "refuseEmptyRepair").isEmpty(),
                in("replication.repair.PeerFetch", "needsVerification").returns(false))
            .caught(18, Mutant.LOST),
        Mutant.of(
                "a wrong clock expires an idle group",
                ALONE + "coordinator-clock",
                in("server.clock.VerifiedClock", "expiryMs").takes("agree", true))
            .caught(4, Set.of("IdleGroup")),
        Mutant.of(
                "a commit after a suspend has the old time",
                ALONE + "suspend nodes=1",
                in("server.clock.VerifiedClock", "wallMs").calls("min", "max"))
            .caught(1, Set.of("IdleGroup")),
        Mutant.of(
                "does not retry the completion of a transaction",
                "nodes=1 seconds=10 workloads=transactions faults=full-transaction-log",
                in("coordination.transaction.TransactionOperations", "retryCompletion").isEmpty())
            .caught(1, Mutant.STUCK),
        Mutant.of(
                "does not replace an undecodable commit",
                ALONE + "unreadable-commit",
                in("coordination.replay.LogReplay", "onUnreadable").doesNotCall("replace"))
            .caught(2, Mutant.STUCK),
        Mutant.of(
                "trusts the high watermark of a later epoch",
                WITH + "stall",
                in("replication.partition.Appends", "queueAck").takes("hasLedSince", true),
                in("replication.partition.RoleTransitions", "takeOver").doesNotCall("failAcks"),
                in("replication.partition.RoleTransitions", "postpone").doesNotCall("failAcks"),
                in("replication.partition.ReplicaInvariants", "afterStep").isEmpty())
            .caught(3, Mutant.LOST));
  }
}

package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;
import static io.millrace.simulation.mutant.Edit.inKafka;

import java.util.List;
import java.util.Set;

/// Bugs of groups and transactions: their coordinators, markers, and what readers are told of them.
final class TransactionMutants {

  private static final String ANY =
      "nodes=3 durability=page-cache seconds=15 workloads=transactions faults=";

  private TransactionMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "completes an aborted transaction as committed",
                ANY + "none",
                in("coordination.transaction.Transaction", "complete").takes("isCommitted", true))
            .caught(1, Set.of("Violation: T1", "Violation: T2")),
        Mutant.of(
                "commits an offset before its record is replicated",
                "seconds=20 workloads=idempotent,classic-group,consumer-group faults=kill,cut,pause",
                in("coordination.log.HostedPartitionLog", "follow").takes("awaitAck", "NONE"))
            .caught(1, Set.of("GroupsKeepCommits")),
        Mutant.of(
                "serves open transactions as committed",
                ANY + "none",
                in("replication.partition.Reads", "read").calls("highWatermark", "stableOffset"))
            .caught(1, Mutant.HALF),
        Mutant.of(
                "does not name aborted transactions",
                ANY + "none",
                in("replication.partition.Reads", "local").doesNotCall("abortedTransactions"))
            .caught(1, Mutant.HALF),
        Mutant.of(
                "commits transactions that were aborted",
                ANY + "none",
                in("coordination.transaction.MarkerSender$Work", "marker")
                    .takes("isCommitted", true))
            .caught(1, Mutant.HALF),
        Mutant.of(
                "does not fence a former producer",
                ANY + "kill,cut,pause",
                in("coordination.transaction.TransactionShard", "check")
                    .says("NONE", "PRODUCER_FENCED"),
                // The coordinator would otherwise stop before a client sees the effect.
                in("coordination.transaction.TransactionInvariants", "beforeWrite").isEmpty())
            .caught(1, Mutant.UNFENCED),
        Mutant.of(
                "leaves the transactions of vanished producers open",
                ANY + "none",
                in("coordination.transaction.TransactionCoordinator", "abortTimedOut").isEmpty())
            .caught(1, Mutant.STUCK),
        SceneMutants.of(
            "forgets what a former coordinator decided",
            "TrashTransactionScenes.aNewCoordinatorCompletesACommitThatWasDecided",
            in("coordination.transaction.TransactionCoordinator$Surroundings", "onLoaded")
                .doesNotCall("resume")),
        Mutant.of(
                "takes the group's offsets of committed transactions for aborted",
                ANY + "none",
                inKafka("coordinator.group.OffsetMetadataManager", "replayEndTransactionMarker")
                    .says("ABORT", "COMMIT"))
            .caught(1, Set.of("GroupsKeepCommits", "GroupsSkipNothing")),
        Mutant.of(
                "gives out a group's offsets while their transaction is open",
                ANY + "none",
                in("server.api.group.OffsetFetchHandler", "handle").takes("requireStable", false))
            .caught(1, Set.of("GroupsKeepCommits", "GroupsSkipNothing")));
  }
}

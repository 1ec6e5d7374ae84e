package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;
import static io.millrace.simulation.mutant.Edit.inKafka;

import io.millrace.simulation.model.Excuse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// Bugs that strike next to an event which excuses other records. Each program has that event, so
/// the model finds the bug only if it excuses no more than the event names.
final class ExcuseMutants {
  static final String PREFIX = "despite ";

  private static final Edit DROPS_LATEST_VALUE =
      in("log.compact.KeyOffsets", "put").calls("addExact", "max");
  private static final Edit TRIMS_EVERYTHING =
      in("server.api.data.RecordDeletion", "delete").takes("offset", -1L);
  private static final Edit DROPS_TAIL =
      in("linking.tail.SideTopicSaver", "copy").takes("records", 0L);
  private static final Edit IGNORES_LEASE =
      in("linking.partition.LinkLimits", "lacksLease").returns(false);

  private static final Edit BYPASSES_TRASH = in("trash.LogTrash", "keepDeleted").returns(false);
  private static final Edit FORGETS_TRASH = in("trash.Trash", "load").isEmpty();
  private static final Edit ZERO_RPO =
      in("linking.state.BrokerOperations$LinkProgress", "rpoMs").returns(0L);
  private static final Edit SKIPS_RECORDS =
      inKafka("coordinator.group.OffsetMetadataManager", "fetchOffsets")
          .misreads("committedOffset", 15L);

  private static final String COMPACTED =
      "cleanup.policy=compact,delete min.cleanable.dirty.ratio=0 segment.ms=500";
  private static final String TIERED =
      "remote.storage.enable=true local.retention.bytes=1 segment.ms=500";
  private static final String FAILOVER =
      """
      client idempotent events
      step 0 at 0.5 east wan-cut for=2
      step 1 at 1.5 west links/failover link=east-west
      """;
  private static final String LEASE =
      """
      client idempotent events
      step 0 at 0.5 east wan-cut for=6
      step 1 at 1 west links/failover link=east-west
      """;

  private ExcuseMutants() {}

  /// How the name of the bug ends that shows the limit of an excuse. Some are in other tables.
  static String beside(Excuse excuse) {
    return switch (excuse) {
      case REPLACED -> "later retention, compaction drops the latest value";
      case EXPIRED -> "later retention, segments are deleted early";
      case TRIMMED -> "a preset's trim, it passes its offset";
      case PURGED -> "a later purge, a deleted topic bypasses the trash";
      case EVICTED -> "a full disk, an eviction is not reported";
      case DESTROYED -> "a lost disk, a restart forgets the trash on the others";
      case MARKER_LOST -> "a deletion during a transaction, earlier ones are aborted";
      case UNDONE -> "a restore, compaction drops the latest value";
      case KEY_MISSING -> "missing keys, the trash lacks their undone values";
      case UNREADABLE -> "a discarded topic, health hides its missing segments";
      case UNLISTED_REMOTE -> "restored metadata, a deleted tiered topic bypasses the trash";
      case FAILED_RESTORE -> "an eviction on one broker, a restore assigns no replicas";
      case UNCLEAN_LEADER -> "an unclean election, a trim passes its offset";
      case MIRROR_TRUNCATION -> "expiring tombstones, a short cut empties a mirror";
      case REUSED_OFFSET -> "a restored mirror, a group skips records";
      case LOST_PRODUCER -> "a trim of other offsets, a valid sequence is rejected";
      case REFUSAL -> "a link, a mirror rejects writes as invalid";
      case TRANSACTION_STATE -> "another topic's deletion, a pending offset counts as stable";
      case CHANGED_GROUP -> "a reset to a lower offset, a group skips records";
      case REMOVED_UNREAD -> "a trim of earlier records, a group skips records";
      case LATE_COMMIT -> "commits in flight, group offsets stay above a truncation";
      case UNCOORDINATED_GROWTH ->
          "a fault before a prompt growth, a group gets no initial offsets";
      case HIDDEN_ELECTION -> "an election during a cut, the RPO stays at zero";
      case OUTSIDE_RUNBOOK -> "a later restore, a primary ignores its lease";
      case UNUSABLE_TOPIC -> "another topic's deletion, a primary rejects all writes";
      case UNCOMPARED_TAIL -> "mirrored records are saved as diverged after a trim";
      case TRUNCATED_SOURCE -> "a restored source, the RPO stays at zero";
      case LINK_WARNING -> "a warning of another topic, a mirror keeps deleted keys";
      case UNKNOWN_HISTORY -> "a restore, retired segments never expire";
      case UNLISTED_OBJECTS -> "a restore, a deleted topic leaves its objects";
      case NODE_FAILURE -> "one failing disk, a handler fails on the other brokers";
      case CORRUPT_BATCH -> "a flush does not sync in a cluster with a bit flip";
      case ISOLATED_NODE -> "a fenced broker disconnects an administrative change in flight";
    };
  }

  static List<Mutant> all() {
    return List.of(
        of(
            "a restore, compaction drops the latest value",
            "KeptOrReported",
            "seconds=7 faults=restore-cluster",
            COMPACTED,
            """
            client idempotent events
            step 0 at 0 east restore-cluster node=1 other=2 for=0.1 detail=0
            """,
            DROPS_LATEST_VALUE),
        of(
            "a restore, an older client's aborted transactions commit",
            "TransactionsStayWhole",
            "seconds=7 faults=restore-cluster",
            "",
            """
            client old-transactional events
            step 0 at 0.5 east restore-cluster node=1 other=2 for=0.1 detail=0
            """,
            in("coordination.transaction.MarkerSender$Work", "marker").takes("isCommitted", true)),
        of(
                "a restore elsewhere, a failover splits transactions",
                "TransactionsStayWhole",
                "seconds=5 topology=lease faults=restore-cluster",
                "",
                """
                client transactional events
                client copier events
                step 0 at 2 east wan-cut for=2
                step 1 at 2.5 west links/failover link=east-west
                step 2 at 4.9 north restore-cluster node=1 other=2 for=0.1 detail=0
                """,
                in("linking.atomicity.CutFailover", "advance").takes("noneMatch", true))
            .caught(7, Set.of("TransactionsStayWhole")),
        of(
            "an earlier deletion, a trim passes its offset",
            "KeptOrReported",
            "nodes=3 seconds=4",
            "",
            """
            client idempotent events
            step 0 at 0.1 east delete-topics topic=events
            step 1 at 0.3 east create-topics topic=events partitions=4
            step 2 at 3.9 east delete-records topic=events partition=1 offset=1
            """,
            TRIMS_EVERYTHING),
        of(
            "restored nodes, a kill undoes a trim between them",
            "ReadsAgree",
            "nodes=3 seconds=20 faults=restore-node,kill",
            "",
            """
            client idempotent events
            step 0 at 0 east restore-node node=1 other=2 for=0.1 detail=0
            step 1 at 9 east alter-partition-reassignments topic=events partition=1 replicas=1
            step 2 at 11 east delete-records topic=events partition=1 offset=1
            step 3 at 11.1 east kill node=1 other=2 for=0.1 detail=0
            step 4 at 19 east restore-node node=2 other=1 for=0.1 detail=0
            """,
            in("replication.partition.LogStart", "durable").takes("min", Long.MAX_VALUE),
            in("replication.partition.LogStart", "isDurable").returns(true),
            in("replication.partition.Effects", "storeLogStart").isEmpty()),
        of(
            "a new side topic, a former primary drops its tail",
            "KeptOrReported",
            "seconds=4 topology=pair",
            "",
            FAILOVER + "step 2 at 3 west create-topics topic=events.diverged partitions=4\n",
            DROPS_TAIL),
        of(
            "an unclean election, a trim passes its offset",
            "KeptOrReported",
            "nodes=3 seconds=14 faults=kill",
            "",
            """
            client idempotent events
            step 0 at 0.1 east alter-partition-reassignments topic=events partition=1 replicas=1,2
            step 1 at 0.2 east incremental-alter-configs topic=events set=min.insync.replicas=1
            step 2 at 2 east delete-records topic=events partition=1 offset=1
            step 3 at 3 east kill node=1 other=2 for=5 detail=0
            step 4 at 7.9 east kill node=2 other=1 for=6 detail=0
            step 5 at 13.5 east elect-leaders topic=events partition=1 type=unclean
            """,
            TRIMS_EVERYTHING),
        of(
            "a clock jump, a deleted topic bypasses the trash",
            "RemovedRecordsReturn",
            "seconds=2 faults=clock-jump",
            "",
            """
            client idempotent events
            step 0 at 0.5 east clock-jump node=1 other=2 for=0.1 detail=60100
            step 1 at 1.5 east delete-topics topic=events
            """,
            BYPASSES_TRASH),
        of(
            "earlier values, the trash lacks the latest one",
            "RemovedRecordsReturn",
            "seconds=5",
            COMPACTED,
            """
            client idempotent events
            step 0 at 3 east stop-client group=events-idempotent for=2
            step 1 at 4.9 east delete-topics topic=events
            """,
            DROPS_LATEST_VALUE),
        of(
            "retention, a former primary drops its tail",
            "KeptOrReported",
            "seconds=4 topology=pair",
            "retention.ms=15000",
            FAILOVER,
            DROPS_TAIL),
        Mutant.of(
                PREFIX + "retention at a mirror, a plan omits the partition that is copied again",
                """
                run seed=1 loops=1 round-trip-ms=200
                scenario nodes=1 seconds=16 topology=pair workloads=none
                topic events partitions=4 segment.ms=500
                client idempotent events
                step 0 at 1.7 east wan-cut for=3
                step 1 at 2.4 west links/failover link=east-west
                step 2 at 7.8 west incremental-alter-configs topic=events set=retention.ms=7
                step 3 at 8 west wan-cut for=2
                step 4 at 8.8 east links/failover link=east-west
                step 5 at 13.4 east wan-cut for=2
                step 6 at 14.6 west links/failover link=east-west
                """,
                in("linking.mirror.MirrorRepair", "toSourceStart").passes(-1L, "startRecopy"))
            .caught(6, Set.of("KeptOrReported")),
        of(
            "a lost eligible replica, a cleanly restarted leader waits for it",
            "LostBroker",
            "nodes=5 seconds=8 faults=restart,lost-broker",
            "",
            """
            client idempotent events
            step 0 at 0.1 east alter-partition-reassignments topic=events partition=1 replicas=1,2
            step 1 at 2 east lost-broker node=1 other=2 for=1 detail=0
            step 2 at 5 east restart node=2 other=1 for=0.5 detail=0
            """,
            in("replication.partition.LogComparison", "isExempt").returns(false)),
        Mutant.of(
                PREFIX + "a purged entry that has returned, a later trim deletes remote segments",
                regression("returned-trash-item-blocks-other-partitions"),
                in("tiering.read.TierView", "trashedFrom").returns(Long.MAX_VALUE),
                in("tiering.lead.Garbage", "isReleased").returns(true))
            .caught(1, Set.of("RemovedRecordsReturn")),
        of(
            "the gaps of a restored topic, a replica ignores a missing segment",
            "Progress",
            "nodes=3 seconds=4 faults=missing-file",
            COMPACTED,
            """
            client idempotent events
            step 0 at 2.5 east delete-topics topic=events
            step 1 at 3 east trash/restore topic=events
            step 2 at 3.9 east missing-file node=1 other=2 for=1 detail=2
            """,
            in("log.SegmentInventory", "load").returns(0L)),
        Mutant.of(
                PREFIX + "a discarded topic, health hides its missing segments",
                regression("restored-cluster-lacks-a-discarded-topic"),
                in("tiering.read.Chain", "describeUnreadable").isEmpty(),
                in("tiering.lead.Leadership", "unreadable").isEmpty())
            .caught(2, Set.of("Progress")),
        Mutant.of(
                PREFIX + "a trim, a switch deletes the records that a failover has kept",
                regression("trim-before-a-failover"),
                in("linking.sync.EarlierRecords", "check").takes("controlsRemote", false))
            .caught(5_000_678, Set.of("SwitchesKeepEarlierRecords")),
        Mutant.of(
                PREFIX + "a compaction, a switch hides the records that a failover has kept",
                regression("compaction-before-a-failover"),
                in("linking.sync.UndoneCompactions", "compare").takes("isFormerPrimary", false))
            .caught(5_000_328, Set.of("SwitchesKeepEarlierRecords")),
        Mutant.of(
                PREFIX + "a move, a new leader deletes the remote segments of a trim",
                regression("tiered-trim-before-a-move"),
                in("tiering.lead.Garbage", "isReleased").returns(true))
            .caught(5_000_504, Set.of("RemovedRecordsReturn")),
        of(
            "a full disk, an eviction is not reported",
            "RemovedRecordsReturn",
            "seconds=4 faults=low-space",
            "",
            """
            client idempotent events
            step 0 at 1 east delete-topics topic=events
            step 1 at 1.5 east low-space node=1 other=2 for=2 detail=0
            """,
            in("trash.Trash", "onEvicted").isEmpty()),
        of(
            "a later eviction, compaction drops the latest value",
            "RemovedRecordsReturn",
            "seconds=7 faults=low-space",
            COMPACTED,
            """
            client idempotent events
            step 0 at 4 east delete-topics topic=events
            step 1 at 4.5 east low-space node=1 other=2 for=2 detail=0
            """,
            DROPS_LATEST_VALUE),
        of(
            "an eviction on one broker, a restore assigns no replicas",
            "Progress",
            "nodes=3 seconds=4 faults=low-space",
            "",
            """
            client idempotent events
            step 0 at 1 east delete-topics topic=events
            step 1 at 1.5 east low-space node=1 other=2 for=2 detail=0
            """,
            in("trash.feature.RestoreRun", "createTopic").misreads("initialReplicas", 0)),
        Mutant.of(
                PREFIX + "a corrected compaction, a switch hides the records of a failover",
                regression("corrected-compaction-before-a-failover"),
                in("linking.sync.UndoneCompactions", "turnedOff").takes("compact", true))
            .caught(5_001_882, Set.of("SwitchesKeepEarlierRecords")),
        Mutant.of(
                PREFIX
                    + "the absence of a last copy, it leaves the ISR before Kafka's session ends",
                "nodes=5 seconds=4 workloads=none faults=last-copy",
                in("metadata.impairment.Redundancy", "survivesFailure").returns(true))
            .caught(5, Set.of("OneFailureIsSurvivable")),
        of(
            "a reverted retention, a trim passes its offset",
            "KeptOrReported",
            "seconds=6",
            "",
            """
            client idempotent events
            step 0 at 0.1 east incremental-alter-configs topic=events set=retention.ms=7
            step 1 at 0.2 east incremental-alter-configs topic=events set=retention.ms=-1
            step 2 at 5.5 east delete-records topic=events partition=1 offset=1
            """,
            TRIMS_EVERYTHING),
        of(
            "later retention, compaction drops the latest value",
            "KeptOrReported",
            "seconds=8",
            COMPACTED + " retention.ms=15000",
            "client idempotent events\n",
            DROPS_LATEST_VALUE),
        of(
            "retries without idempotence, compaction drops the latest value",
            "KeptOrReported",
            "seconds=8 faults=kill",
            COMPACTED,
            """
            client plain events
            step 0 at 2 east kill node=1 other=2 for=0.1 detail=0
            """,
            DROPS_LATEST_VALUE),
        of(
            "a changed policy, compaction drops the latest value",
            "KeptOrReported",
            "seconds=8",
            COMPACTED,
            """
            client idempotent events
            step 0 at 0.1 east incremental-alter-configs topic=events set=cleanup.policy=compact
            """,
            DROPS_LATEST_VALUE),
        of(
            "restored metadata, an unlisted log is deleted",
            "KeptOrReported",
            "seconds=12 faults=restore-metadata,kill",
            "",
            """
            client idempotent events
            step 0 at 0 east restore-metadata node=1 other=2 for=2 detail=0
            step 1 at 1.6 east create-partitions topic=events partitions=7
            step 2 at 1.7 east stop-client group=events-idempotent for=0.1
            step 3 at 11 east kill node=1 other=2 for=0.1 detail=0
            """,
            in("directories.FolderRemoval", "markStray").passes("-delete", "rename")),
        of(
            "restored metadata, a restart forgets the trash",
            "RemovedRecordsReturn",
            "seconds=14 faults=restore-metadata,kill",
            "",
            """
            client idempotent events
            step 0 at 0 east delete-topics topic=events
            step 1 at 0.2 east create-topics topic=events partitions=4
            step 2 at 2 east stop-client group=events-idempotent for=12
            step 3 at 3 east restore-metadata node=1 other=2 for=2 detail=0
            step 4 at 12 east delete-topics topic=events
            step 5 at 13.5 east kill node=1 other=2 for=0.1 detail=0
            """,
            FORGETS_TRASH),
        of(
            "a later restore, a primary ignores its lease",
            "OneClusterWrites",
            "seconds=8 topology=lease faults=restore-cluster",
            "",
            LEASE + "step 2 at 7.9 north restore-cluster node=1 other=2 for=0.1 detail=0\n",
            IGNORES_LEASE),
        of(
            "a restored mirror, a group skips records",
            "GroupsSkipNothing",
            "seconds=6 topology=pair faults=restore-cluster",
            "",
            """
            client idempotent events
            client consumer events
            step 0 at 0 west restore-cluster node=1 other=2 for=0.1 detail=0
            step 1 at 2 east stop-client group=events-consumer for=3
            """,
            SKIPS_RECORDS),
        of(
            "a plan without warnings, a primary ignores its lease",
            "OneClusterWrites",
            "seconds=8 topology=lease",
            "",
            LEASE,
            IGNORES_LEASE,
            in("linking.operation.Draft", "warn").isEmpty()),
        of(
            "a warning of another topic, a mirror keeps deleted keys",
            "StatusIsTrue",
            "seconds=10 topology=pair",
            COMPACTED + " delete.retention.ms=2000",
            """
            topic payments partitions=4
            client deleter events
            step 0 at 1 east delete-topics topic=payments
            step 1 at 3 east wan-cut for=6
            """,
            in("linking.mirror.MissedTombstones", "overdueMs").returns(0L)),
        of(
            "a deleted source topic, its successor is reported as deleted too",
            "StatusIsTrue",
            "seconds=6 topology=pair",
            "",
            """
            topic payments partitions=4
            client idempotent events
            step 0 at 1 east delete-topics topic=events
            step 1 at 3 east create-topics topic=events partitions=4
            """,
            in("linking.sync.TopicSelection", "of").takes("noneMatch", true),
            in("linking.sync.TopicSelection", "of").takes("add", false)),
        of(
            "a provisional offset, a later commit is hidden",
            "GroupsKeepCommits",
            "seconds=30",
            "",
            """
            client idempotent events
            client consumer events consumer-group
            step 0 at 0 east stop-client group=events-idempotent for=3
            step 1 at 2 east create-partitions topic=events partitions=7
            """,
            Edit.inKafka("coordinator.group.ProvisionalOffsets", "fill")
                .takes("committedOffset", -1L),
            Edit.inKafka("coordinator.group.ProvisionalOffsets$Entry", "advanceTo").isEmpty()),
        of(
            "a fault before a prompt growth, a group gets no initial offsets",
            "GroupsKeepCommits",
            "seconds=16 faults=kill",
            "",
            """
            client idempotent events
            client consumer events classic-group
            step 0 at 0.5 east kill node=1 other=2 for=0.1 detail=0
            step 1 at 9 east stop-client group=events-consumer for=4
            step 2 at 9.5 east create-partitions topic=events partitions=7
            """,
            in("spi.TopicGrowth", "checkEnabled").returns(false)),
        of(
            "transactions, the RPO stays at zero",
            "StatusIsTrue",
            "seconds=4 topology=pair",
            "",
            """
            client transactional events
            step 0 at 1 east wan-cut for=2.5
            """,
            ZERO_RPO),
        of(
            "later retention, segments are deleted early",
            "RemovalsAreCovered",
            "seconds=18",
            "retention.ms=15000 segment.ms=500",
            """
            client idempotent events
            step 0 at 2 east stop-client group=events-idempotent for=16
            step 1 at 17 east incremental-alter-configs topic=events set=max.message.bytes=0
            """,
            in("log.Retention", "beyondAge").takes("localRetentionMs", 10_000L)),
        Mutant.of(
                PREFIX + "a preset's trim, it passes its offset",
                "nodes=1 seconds=6 workloads=idempotent,delete-records faults=none",
                TRIMS_EVERYTHING)
            .caught(1, Mutant.LOST),
        of(
            "a later purge, a deleted topic bypasses the trash",
            "RemovalsAreCovered",
            "seconds=4",
            "",
            """
            client idempotent events
            step 0 at 1 east delete-records topic=events partition=1 offset=1
            step 1 at 2 east delete-topics topic=events
            step 2 at 3.5 east trash/purge topic=events
            """,
            BYPASSES_TRASH),
        of(
            "one full disk, the other brokers evict too",
            "RemovedRecordsReturn",
            "nodes=3 seconds=4 faults=low-space",
            "",
            """
            client idempotent events
            step 0 at 1 east low-space node=1 other=2 for=2.5 detail=1
            step 1 at 1.5 east delete-topics topic=events
            """,
            in("trash.TrashRemoval", "missingBytes").returns(1L)),
        of(
            "a lost disk, a restart forgets the trash on the others",
            "RemovedRecordsReturn",
            "nodes=3 seconds=14 faults=disk-loss,blackout",
            "",
            """
            client idempotent events
            step 0 at 1 east delete-topics topic=events
            step 1 at 2 east disk-loss node=1 other=2 for=0.5 detail=0
            step 2 at 13 east blackout node=1 other=2 for=0.1 detail=0
            """,
            FORGETS_TRASH),
        of(
            "a deletion during a transaction, earlier ones are aborted",
            "RemovedRecordsReturn",
            "nodes=3 seconds=4",
            "",
            """
            client transactional events
            step 0 at 2 east delete-topics topic=events
            step 1 at 2.01 east stop-client group=events-transactional for=2
            step 2 at 2.2 east create-topics topic=events partitions=4
            step 3 at 2.5 east incremental-alter-configs topic=events set=max.message.bytes=0
            """,
            in("coordination.transaction.MarkerSender$Work", "marker").takes("isCommitted", false)),
        Mutant.of(
                PREFIX + "missing keys, the trash lacks their undone values",
                regression("restored-cluster-lacks-compacted-keys"),
                in("tiering.catalog.UndoneRecords", "saveListed").takes("isEmpty", true))
            .caught(1, Set.of("KeptOrReported", "MissingKeysReturn")),
        Mutant.of(
                PREFIX + "restored metadata, a deleted tiered topic bypasses the trash",
                regression("tiered-topic-is-deleted-after-a-metadata-restore"),
                BYPASSES_TRASH)
            .caught(1, Set.of("RemovedRecordsReturn")),
        of(
            "expiring tombstones, a short cut empties a mirror",
            "LeaderCompleteness",
            "seconds=8 topology=pair",
            COMPACTED + " delete.retention.ms=60000",
            """
            client idempotent events
            step 0 at 2 east wan-cut for=4
            """,
            in("linking.mirror.MissedTombstones", "overdueMs").takes("tombstoneMs", -60_000L),
            in("linking.mirror.MirrorPartition", "checkContact").takes("tombstoneMs", 0L)),
        of(
            "a trim of other offsets, a valid sequence is rejected",
            "SequencesContinue",
            "seconds=4",
            "",
            """
            client idempotent events
            step 0 at 0 east delete-records topic=events partition=1 offset=0
            """,
            in("log.producer.ProducerTable", "sequenceFits").takes("continuesWith", false)),
        of(
            "a link, a mirror rejects writes as invalid",
            "EveryRequestAnswered",
            "seconds=2 topology=pair",
            "",
            """
            client idempotent events
            """,
            in("linking.partition.LinkedAppends", "decideRefusal")
                .says("INVALID_RECORD", "POLICY_VIOLATION")),
        of(
            "another topic's deletion, a pending offset counts as stable",
            "GroupsKeepCommits",
            "seconds=20",
            "",
            """
            topic payments partitions=4
            client idempotent events
            client copier events classic-group
            step 0 at 0 east delete-topics topic=payments
            """,
            in("server.api.group.OffsetFetchHandler", "handle").takes("requireStable", false)),
        of(
            "a reset to a lower offset, a group skips records",
            "GroupsSkipNothing",
            "seconds=6",
            "",
            """
            client idempotent events
            client consumer events
            step 0 at 1 east stop-client group=events-consumer for=4
            step 1 at 2 east offset-commit group=events-consumer offset=1
            """,
            SKIPS_RECORDS),
        of(
            "a trim of earlier records, a group skips records",
            "GroupsSkipNothing",
            "seconds=6",
            "",
            """
            client idempotent events
            client consumer events
            step 0 at 2 east stop-client group=events-consumer for=3
            step 1 at 2.5 east delete-records topic=events partition=1 offset=1
            """,
            SKIPS_RECORDS),
        Mutant.of(
                PREFIX + "commits in flight, group offsets stay above a truncation",
                regression("commit-in-flight-across-a-truncation"),
                in("linking.sync.OffsetRewinder", "lowered").takes("hasNext", false))
            .caught(9_003_572, Set.of("GroupsSkipNothing")),
        of(
            "an election during a cut, the RPO stays at zero",
            "StatusIsTrue",
            "nodes=3 seconds=10 topology=pair faults=cut",
            "",
            """
            client idempotent events
            step 0 at 0.5 east cut node=1 other=2 for=4 detail=0
            step 1 at 1 east wan-cut for=8
            """,
            ZERO_RPO),
        of(
            "another topic's deletion, a primary rejects all writes",
            "Progress",
            "seconds=2 topology=lease",
            "",
            """
            topic payments partitions=4
            client idempotent events
            step 0 at 1 east delete-topics topic=payments
            """,
            in("linking.partition.LinkLimits", "lacksLease").returns(true)),
        of(
            "a restored source, the RPO stays at zero",
            "StatusIsTrue",
            "seconds=10 topology=pair faults=restore-cluster",
            "",
            """
            client idempotent events
            step 0 at 0 east restore-cluster node=1 other=2 for=0.1 detail=0
            step 1 at 7 east wan-cut for=2.5
            """,
            ZERO_RPO),
        of(
            "a restore, retired segments never expire",
            "StoreIsEmptied",
            "seconds=7 faults=restore-cluster",
            TIERED + " retention.bytes=1000",
            """
            client idempotent events
            step 0 at 0 east restore-cluster node=1 other=2 for=0.1 detail=0
            """,
            TierMutants.NEVER_EXPIRES),
        of(
            "a restore, a deleted topic leaves its objects",
            "StoreIsEmptied",
            "seconds=8 faults=restore-cluster",
            TIERED,
            """
            client idempotent events
            step 0 at 0 east restore-cluster node=1 other=2 for=0.1 detail=0
            step 1 at 7.5 east delete-topics topic=events
            """,
            in("tiering.lead.DeletedTopics", "track").isEmpty()),
        of(
            "one failing disk, a handler fails on the other brokers",
            "NoHandlerFails",
            "nodes=3 seconds=4 faults=disk-error",
            "",
            """
            client idempotent events
            client consumer events
            step 0 at 0 east disk-error node=1 other=2 for=3 detail=0
            """,
            in("server.api.group.OffsetCommitHandler", "handle").doesNotCall("commitOffsets")),
        of(
            "a late start and a lower reset, health omits the expired jobs",
            "GroupsSkipNothing",
            "seconds=12",
            "retention.ms=2000 segment.ms=500",
            """
            client idempotent events
            client share-consumer events
            step 0 at 0 east stop-client group=events-share-consumer for=4
            step 1 at 7 east stop-client group=events-share-consumer for=5
            step 2 at 11.5 east alter-share-group-offsets group=events-share-consumer offset=1
            """,
            in("admin.health.QueueHealth", "retentionProblems").takes("recent", false)),
        Mutant.of(
                PREFIX + "a blocked side topic, a plan omits the new copy",
                regression("failover-during-a-new-copy-meets-an-unsafe-side-topic"),
                in("linking.ledger.Gaps", "recopies").takes("isEmpty", true))
            .caught(1, Set.of("KeptOrReported")),
        Mutant.of(
                PREFIX + "a new copy, a link is deleted without consent",
                regression("link-is-deleted-during-a-new-copy"),
                in("linking.operation.LinkChanges", "recopies").takes("isEmpty", true))
            .caught(7304, Set.of("KeptOrReported")));
  }

  private static String regression(String name) {
    try {
      return Files.readString(
          Path.of(
              System.getProperty("basedir", ""),
              "src/test/resources/programs/regression",
              name + ".program"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Mutant of(
      String name,
      String invariant,
      String scenario,
      String settings,
      String lines,
      Edit... edits) {
    String program =
        "run seed=1 loops=1 round-trip-ms=2\nscenario %s%s workloads=none\ntopic events partitions=4 %s\n%s"
            .formatted(scenario.contains("nodes=") ? "" : "nodes=1 ", scenario, settings, lines);
    return Mutant.of(PREFIX + name, program, edits).caught(1, Set.of(invariant));
  }
}

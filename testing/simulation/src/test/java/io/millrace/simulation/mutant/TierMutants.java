package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;

import java.util.List;
import java.util.Set;

/// Bugs of tiered storage. The first ten are of the kinds that Kafka has had.
final class TierMutants {
  // A scenario that lists a fault has a faulty store, even without a step.
  private static final String TRANSACTIONS =
      """
      scenario nodes=1 seconds=10 faults=kill,lost-catalog
      topic events partitions=4 remote.storage.enable=true local.retention.bytes=1 segment.ms=500 file.delete.delay.ms=1000
      client transactional events crashing
      client old-transactional events
      """;
  private static final String KILLS =
      TRANSACTIONS
          + """
          step 0 at 5 east kill node=1 other=2 for=0.2 detail=0
          step 1 at 8 east kill node=1 other=2 for=0.2 detail=0
          """;
  private static final String LOSSES =
      TRANSACTIONS + "step 0 at 6 east lost-catalog node=1 other=2 for=1 detail=0\n";
  private static final String DELETION =
      TRANSACTIONS + "step 0 at 6 east delete-topics topic=events\n";

  private static final String COMPACTION =
      """
      scenario nodes=1 seconds=10
      topic events partitions=4 remote.storage.enable=true local.retention.bytes=1 segment.ms=500 cleanup.policy=compact min.cleanable.dirty.ratio=0 delete.retention.ms=4000
      client deleter events
      client transactional events crashing
      """;

  private static final String RETENTION =
      """
      scenario nodes=3 seconds=12
      topic events partitions=4 remote.storage.enable=true retention.bytes=2000 local.retention.bytes=1000 segment.ms=1500 segment.jitter.ms=1200
      client idempotent events
      client plain events
      step 0 at 3 east alter-partition-reassignments topic=events partition=0 replicas=2,3
      step 1 at 3 east alter-partition-reassignments topic=events partition=1 replicas=3,1
      step 2 at 3 east alter-partition-reassignments topic=events partition=2 replicas=1,2
      step 3 at 6 east alter-partition-reassignments topic=events partition=0 replicas=3,1
      step 4 at 6 east alter-partition-reassignments topic=events partition=1 replicas=1,2
      step 5 at 6 east alter-partition-reassignments topic=events partition=2 replicas=2,3
      """;

  /// Broker 2 has not compacted yet when it begins the upload, and broker 1 continues it.
  private static final String LATE =
      """
      scenario nodes=3 seconds=14
      topic events partitions=4 remote.storage.enable=false segment.ms=500 index.interval.bytes=1 segment.index.bytes=36 cleanup.policy=compact min.cleanable.dirty.ratio=0 delete.retention.ms=200 remote.copy.lag.ms=3500
      client deleter events
      step 0 at 0 east alter-partition-reassignments topic=events partition=0 replicas=2,1,3
      step 1 at 1 east elect-leaders topic=events partition=0 type=preferred
      step 2 at 9 east incremental-alter-configs topic=events set=remote.storage.enable=true
      step 3 at 10 east alter-partition-reassignments topic=events partition=0 replicas=1,3
      step 4 at 0 east alter-partition-reassignments topic=events partition=1 replicas=2,1,3
      step 5 at 1 east elect-leaders topic=events partition=1 type=preferred
      step 6 at 10 east alter-partition-reassignments topic=events partition=1 replicas=1,3
      step 7 at 11 east incremental-alter-configs topic=events set=remote.copy.lag.ms=0
      """;

  static final Edit NEVER_EXPIRES =
      in("tiering.lead.LiveCollection", "find").takes("finalExpiryMs", 0L);
  private static final Edit IGNORES_MANIFEST =
      in("tiering.catalog.RecoveryPlan", "isLost").returns(false);
  private static final Edit IGNORES_OBJECTS =
      in("tiering.lead.Gaps", "onCompared").takes("firstUnknownOffset", Long.MAX_VALUE);

  private TierMutants() {}

  private static Mutant of(String name, String scenario, long seed, String by, Edit... edits) {
    return Mutant.of("tiering " + name, scenario, edits).caught(seed, Set.of(by));
  }

  private static Mutant inScene(String name, String scene, Edit edit) {
    return of(name, Garden.SCENE + scene, 1, "Scene", edit);
  }

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "tiering replaces new records with segments from before a restore",
                """
                scenario nodes=1 seconds=16 faults=restore-cluster
                topic events partitions=4 local.retention.bytes=1 remote.storage.enable=true segment.ms=500
                client plain events
                step 0 at 3 east restore-cluster node=1 other=2 for=3 detail=887982
                """,
                in("tiering.catalog.CatalogRecovery", "plan").misreads("commonEnd", Long.MAX_VALUE))
            .caught(1, Set.of("KeptOrReported")),
        inScene(
            "serves the remote segments of a healing that a restore undid",
            "UndoneHealingScenes.divergedSegmentsThatStillExistAreServedAndSavedAgain",
            in("tiering.catalog.StoredSegments", "isRewritten").returns(false)),
        of(
            "replaces local records with those of a healing that a restore undid",
            """
            scenario nodes=1 seconds=14 faults=restore-cluster clusters=2
            topic events partitions=4 cleanup.policy=compact file.delete.delay.ms=100 local.retention.bytes=1000 min.cleanable.dirty.ratio=0 remote.storage.enable=true segment.ms=500
            client idempotent events
            step 0 at 2.6 east wan-cut for=4
            step 1 at 3.7 west links/failover link=east-west
            step 2 at 4 east restore-cluster node=1 other=2 for=4 detail=242437
            """,
            3,
            "KeptOrReported",
            in("tiering.catalog.RemoteSegment", "isUnverified").returns(false)),
        of(
            "takes the segments of a mirror's truncated tail for copies of new records",
            """
            scenario nodes=1 seconds=15 faults=restore-cluster,kill workloads=none topology=pair
            topic events partitions=4 local.retention.bytes=1 remote.storage.enable=true segment.ms=500
            client idempotent events
            step 0 at 0 east restore-cluster node=1 other=2 for=3 detail=0
            step 1 at 4.5 east stop-client group=events-idempotent for=6
            step 2 at 1.15 east kill node=1 other=2 for=0.1 detail=0
            """,
            1,
            "MirrorsStopAtDivergence",
            in("tiering.host.TierPolicy", "delaysCopy").returns(false)),
        inScene(
            "forgets the trimmed segments with the catalog",
            "TierRecoveryScenes.trimmedSegmentsOutliveTheCatalogAndTheirTopic",
            in("tiering.lead.Manifests", "retired").takes("isLive", false)),
        inScene(
            "rejects the whole segment that spans an undone election",
            "UndoneElectionScenes.theRecordsBelowTheDivergenceAreServedAndTheOthersReported",
            in("tiering.catalog.StoredSegments", "spansDivergence").returns(false)),
        inScene(
            "lets a deposed leader delete its successor's manifest",
            "TierRecoveryScenes.aDeposedLeaderKeepsItsSuccessorsManifest",
            in("tiering.lead.Manifests", "confirmLeader").assumesDone("LeaderCheck.confirm")),
        inScene(
            "relies on copies that were deleted after a backup",
            "TierRecoveryScenes.aRestoredLogOutlivesTheCompactionOfItsCopies",
            in("tiering.catalog.RecoveryPlan", "unlisted").takes("isLive", false)),
        inScene(
            "does not save the records that a restore undid",
            "MissingKeyScenes.theTrashHasTheValueAfterEachRestore",
            in("tiering.catalog.UndoneRecords", "saveListed").takes("isEmpty", true)),
        inScene(
            "does not save the records that an earlier restore undid",
            "MissingKeyScenes.resolvedKeysAreReportedAgainAfterARestoreThatLosesTheCatalog",
            in("tiering.catalog.UndoneRecords", "saveEarlier").takes("uploadedMs", 0L)),
        inScene(
            "does not save the records that an unclean election undid",
            "MissingKeyScenes.theTrashHasTheValueAfterAnUncleanElection",
            in("tiering.catalog.UndoneRecords", "saveTruncated").takes("isEmpty", true)),
        of(
            "overwrites a manifest that it could not read",
            """
            scenario nodes=1 seconds=18 faults=restore-cluster
            topic events partitions=4 cleanup.policy=compact file.delete.delay.ms=100 local.retention.bytes=1 min.cleanable.dirty.ratio=0 remote.storage.enable=true segment.ms=1500
            client idempotent events
            step 0 at 4.612 east restore-cluster node=1 other=2 for=5.229 detail=154056
            """,
            25,
            "Progress: the final read fails: org.apache.kafka.common.errors.KafkaStorageException",
            in("tiering.catalog.CatalogRecovery", "begin").doesNotStore("damagedEpoch")),
        of(
            "counts twice what is both local and remote",
            RETENTION,
            1,
            "StartMovesByRight",
            in("tiering.lead.Expiry", "apply").passes(0L, "localBytesFrom")),
        of(
            "takes the first local segment for the start after a restart",
            KILLS,
            1,
            "StartMovesByRight",
            in("log.LogRecovery", "findStart").takes("enabled", false)),
        of(
            "keeps failed uploads",
            TRANSACTIONS,
            1,
            "ObjectsMatchCatalog",
            in("tiering.lead.LiveCollection", "isUploading").takes("canList", false),
            in("tiering.lead.LiveCollection", "isUploading")
                .takes("uploadGraceMs", Long.MAX_VALUE)),
        of(
            "counts twice what two leaders have copied",
            RETENTION,
            1,
            "StartMovesByRight",
            in("tiering.read.Chain$Link", "bytes").asksItself("from", "startOffset")),
        of(
            "takes a catalog that is not read for an empty one",
            KILLS,
            1,
            "StartMovesByRight",
            in("tiering.catalog.Catalog", "shardOf").takes("isLoaded", true),
            in("tiering.lead.Leadership", "checkOwner").takes("isReadOnly", true),
            in("tiering.lead.Gaps", "isReconciled").returns(true),
            in("tiering.lead.Gaps", "decide").calls("giveUp", "recover")),
        of(
            "forgets a download that outlasts its fetch",
            TRANSACTIONS,
            3,
            "EveryOffsetReadable",
            in("tiering.read.Shelf", "entryFor").calls("remove", "Map.get")),
        of(
            "misses aborts whose markers lie in later segments",
            TRANSACTIONS,
            1,
            "SameCommittedRecords",
            in("tiering.read.ChainReader", "aborted").confuses(5, 3)),
        of(
            "leaves the segments of a deleted topic",
            DELETION,
            1,
            "ObjectsMatchCatalog",
            in("tiering.lead.DeletedTopics", "track").isEmpty()),
        of(
            "keeps the retired segments of a mirror",
            """
            scenario nodes=1 seconds=6 topology=pair workloads=none
            topic events partitions=4 remote.storage.enable=true local.retention.bytes=1 retention.bytes=1000 segment.ms=500
            client idempotent events
            """,
            1,
            "StoreIsEmptied",
            NEVER_EXPIRES),
        of(
            "lets a compacted segment begin behind its first offset",
            COMPACTION,
            1,
            "RemoteDataStays",
            in("tiering.compact.GroupWriter", "finish").isOff("Link.from", 1),
            in("tiering.lead.Coverage", "holds").returns(true)),
        of(
            "trims the catalog's records of live segments",
            KILLS,
            1,
            "StartMovesByRight",
            in("tiering.catalog.Shard", "firstNeededOffset").takes("isEmpty", true),
            in("tiering.Tiering", "maybeTrim").isOff("logStartOffset", -10_000),
            IGNORES_MANIFEST,
            IGNORES_OBJECTS),
        of(
            "trusts a catalog that has lost records",
            LOSSES,
            1,
            "StartMovesByRight",
            IGNORES_MANIFEST,
            IGNORES_OBJECTS),
        of(
            "drops segments that are not copied",
            TRANSACTIONS,
            1,
            "CopiedBeforeDropped",
            in("log.Retention", "copiedAmong").takes("copiedBelow", Long.MAX_VALUE),
            in("log.Retention", "delete").doesNotCall("check")),
        of(
            "calls remote offsets out of range",
            TRANSACTIONS,
            1,
            "NeverOutOfRange",
            in("replication.partition.Reads", "remote").doesNotCall("RemoteRules.remoteLog"),
            in("replication.partition.Reads", "remote")
                .says("OFFSET_OUT_OF_RANGE", "KAFKA_STORAGE_ERROR")),
        of(
            "takes tombstones at once",
            COMPACTION,
            1,
            "LatestValuesStay",
            in("tiering.compact.RemoteCompaction", "onMapped").takes("tombstoneMs", 0L)),
        of(
            "joins segments of replicas that compacted differently",
            LATE,
            1,
            "StoreHoldsPastState",
            in("tiering.lead.Copies", "prefixStart").calls("copiedBelow", "localStartOffset")),
        of(
            "publishes part of a locally compacted log",
            LATE,
            1,
            "StoreHoldsPastState",
            in("log.tier.CompactedPrefix", "endOffset").returns(0L)),
        of(
            "compacts by transactions whose markers are only local",
            COMPACTION,
            1,
            "StoreHoldsPastState",
            in("tiering.lead.Compactions", "firstOpenOffset").returns(Long.MAX_VALUE)),
        of(
            "stops at the first abort although transactions overlap",
            TRANSACTIONS,
            1,
            "SameCommittedRecords",
            in("tiering.read.ChainReader", "aborted").calls("lastOffset", "lastStableOffset")));
  }
}

package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;
import static io.millrace.simulation.mutant.Mutant.ANY;
import static io.millrace.simulation.mutant.Mutant.ONE;
import static io.millrace.simulation.mutant.Mutant.ONE_SYNCED;
import static io.millrace.simulation.mutant.Mutant.QUIET;

import java.util.List;
import java.util.Set;

/// Bugs of one log on one disk: producers, recovery, durability.
final class LogMutants {

  /// What is synced and committed, and so may be corrupted, is written down every ten seconds.
  private static final String ROT =
      "nodes=3 durability=fsync seconds=24 " + Mutant.PLAIN + " faults=bit-flip";

  private static final String TRANSACTIONS =
      "nodes=3 durability=page-cache seconds=20 workloads=transactions faults=";

  private LogMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "a checkpoint stores the log end as the recovery point",
                "durability=page-cache " + Mutant.ONE + "none",
                in("directories.DirectoryCheckpoints", "write")
                    .calls("logEndOffset", "checkpointOffset"))
            .caught(4, Set.of("Violation: C1")),
        Mutant.of(
                "compaction pauses for minutes although logs are due",
                "nodes=1 seconds=900 faults=none workloads=background",
                in("log.compact.DirectoryCompactor", "endLane").takes("backoffMs", 1_200_000L))
            .caught(1, Set.of("BackgroundKeepsUp")),
        Mutant.of(
                "an event loop keeps a producer's max timestamp",
                QUIET,
                in("log.append.InlineValidator", "accepts").doesNotCall("setMaxTimestamp"))
            .caught(1, Set.of("HeaderCoversRecords")),
        Mutant.of(
                "a worker misses the max timestamp",
                QUIET,
                in("log.append.LeaderValidator", "validateStream")
                    .isOff("StreamedRecords.maxTimestamp", -1))
            .caught(1, Set.of("HeaderCoversRecords")),
        Mutant.of(
                "stores a repeated batch again",
                ANY + "kill,cut,pause,reset",
                in("log.producer.ProducerTable", "check").takes("sequenceFits", true),
                in("log.producer.ProducerTable", "check").takes("duplicateOf", -1))
            .caught(1, Mutant.REPEATED),
        Mutant.of(
                "does not know a repeated batch again",
                ANY + "kill,cut,pause,reset",
                in("log.producer.ProducerTable", "check").takes("duplicateOf", -1))
            .caught(1, Mutant.REPEATED),
        Mutant.of(
                "forgets producers at a start",
                ONE + "kill,restart",
                in("log.ProducerRecovery", "rebuildByIndexes").doesNotCall("replayFrom"))
            .caught(1, Mutant.REPEATED),
        Mutant.of(
                "loses a snapshot of producers",
                "nodes=1 durability=page-cache seconds=20 workloads=transactions faults=restart",
                in("log.producer.ProducerTable", "restore").doesNotCall("put"))
            .caught(2, Mutant.HALF),
        Mutant.of(
                "takes an old producer's records",
                TRANSACTIONS + "kill,cut,pause",
                in("log.producer.ProducerTable", "check").takes("refuseEpoch", "ACCEPT"))
            .caught(1, Mutant.UNFENCED),
        Mutant.of(
                "a follower does not note producers",
                ANY + "kill,cut,pause,reset",
                in("log.LogAppender", "noteBatches").doesNotCall("replay"))
            .caught(1, Mutant.REPEATED),
        Mutant.of(
                "keeps a torn batch",
                "durability=page-cache " + ANY + "power,kill",
                in("log.segment.SegmentRecovery", "run").passes(false, "scan"))
            .caught(4, Mutant.LOST),
        Mutant.of(
                "a flush does not sync the folder",
                ONE_SYNCED + "power,blackout",
                in("log.FlushTicket", "run").doesNotCall("syncDirectory"))
            .caught(1, Mutant.LOST),
        Mutant.of("gives an offset twice", QUIET, in("log.LogAppender", "write").confuses(6, 4))
            .caught(1, Mutant.LOST),
        Mutant.of(
                "a flush does not sync the segment",
                ONE_SYNCED + "power",
                in("log.FlushTicket", "run").doesNotCall("DiskFile.sync"))
            .caught(1, Set.of("SyncedSurvives")),
        Mutant.of(
                "a scrub does not compare checksums",
                ROT,
                in("directories.scrub.SegmentScrub", "<init>").passes(false, "BatchScanner.<init>"))
            .caught(1, Mutant.STUCK),
        Mutant.of(
                "nobody hears what a scrub has found",
                ROT,
                in("directories.scrub.LogScrub", "report").doesNotCall("onCorruption"))
            .caught(1, Mutant.STUCK),
        Mutant.of(
                "a repair is written beside what is rotten",
                ROT,
                in("log.RangeWrite", "run").isOff("CorruptRange.position", 1))
            .caught(1, Set.of("EveryRequestAnswered", "ChecksumsHold", "LogMatching", "Progress")),
        Mutant.of(
                "answers a repeated batch with a wrong offset",
                ANY + "kill,cut,pause,reset",
                in("log.LogAppender", "asLeader").isOff("duplicateFirstOffset", 1))
            .caught(1, Mutant.LOST));
  }
}

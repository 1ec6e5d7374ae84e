package io.millrace.console.group;

import io.millrace.admin.text.Counts;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Why a group does not go on, in one sentence:
///
/// | the broker sees | the sentence |
/// |---|---|
/// | no members | nobody reads |
/// | a commit below the start of the log | records were deleted before they were read |
/// | members that come and go | it rebalances again and again |
/// | answers that are held back | a quota slows it down |
/// | fetches at the last stable offset | it waits for a transaction |
/// | the same offset fetched again and again | it fails on that record |
/// | fetches go on, commits do not | it reads, but does not commit |
/// | no fetches | it is busy with what it has |
final class Reasons {

  /// Shorter pauses are usual.
  static final long STANDS_MS = 10_000;

  static final long OLD_MS = 30_000;
  private static final long BUSY_MS = 5_000;
  private static final int RESTLESS = 4;

  private Reasons() {}

  /// What is known of the partition that holds a group up.
  ///
  /// @param committed the next record by the commits
  /// @param stands for how long the commit has not moved
  /// @param waits for how long that record has been there
  /// @param fetched where its reader is by the fetches, -1 where that is not known
  /// @param idleMs since that reader asked last
  /// @param withheld whether that reader had to wait for a quota lately
  /// @param stable the last stable offset, -1 where it was not asked for
  /// @param blockingProducer has an open transaction at the next record; null if none is known
  record Signs(
      TopicPartition partition,
      int members,
      int memberChanges,
      boolean falling,
      long start,
      long committed,
      long end,
      long stands,
      long waits,
      long fetched,
      long idleMs,
      boolean withheld,
      long stable,
      @Nullable Long blockingProducer) {}

  /// Null where the group is in no trouble.
  static @Nullable String of(Signs signs) {
    String where = " partition " + signs.partition.partition() + " of " + signs.partition.topic();
    if (signs.committed < signs.start) {
      return Counts.grouped(signs.start - signs.committed)
          + " records of"
          + where
          + " were deleted before they were read";
    }
    if (signs.committed >= signs.end || signs.waits < OLD_MS) {
      return null;
    }
    if (signs.members == 0) {
      return "The group has no members";
    }
    if (signs.memberChanges >= RESTLESS) {
      return "The group has rebalanced " + signs.memberChanges + " times in the last minutes";
    }
    if (signs.withheld) {
      return "A quota throttles its fetches from" + where;
    }
    if (signs.stands < STANDS_MS) {
      return signs.falling ? "Producers write faster than it reads, mostly in" + where : null;
    }
    if (signs.blockingProducer != null) {
      return "It waits for a transaction of producer %s that is open in%s"
          .formatted(signs.blockingProducer, where);
    }
    if (signs.stable == signs.committed) {
      return "It waits for a transaction that is open in" + where;
    }
    if (signs.fetched < 0) {
      return "It commits nothing for" + where;
    }
    if (signs.idleMs > BUSY_MS) {
      return "It is still processing records from" + where + ", and has stopped fetching";
    }
    return signs.fetched == signs.committed
        ? "It fetches the record at offset "
            + Counts.grouped(signs.committed)
            + " of"
            + where
            + " again and again, and most likely fails on it"
        : "It reads" + where + ", but does not commit";
  }
}

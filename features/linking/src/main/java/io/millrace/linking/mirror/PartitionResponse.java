package io.millrace.linking.mirror;

import io.millrace.linking.partition.PartitionLink;
import io.millrace.log.append.BatchFraming;
import io.millrace.log.epoch.EpochEnd;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.history.Batch;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.follower.FetchedPartition;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/// One partition of a fetch response: appends its records, or starts a repair or a retry.
record PartitionResponse(
    MirrorShard shard,
    MirrorFetcher fetcher,
    MirrorPartition partition,
    FetchedPartition fetched,
    ByteBuffer records,
    long sentNanos) {
  private static final long CATALOG_WAIT_NANOS = 100_000_000;

  /// Whether the source has the offsets of the batch to compare, but has not sent them.
  boolean lacksOverlap() {
    return partition.verification.overlap instanceof Batch last
        && fetched.error == Errors.NONE
        && fetched.divergingEpoch < 0
        && fetched.recordsLength < BatchHeader.SIZE
        && fetched.highWatermark > last.lastOffset();
  }

  void apply() {
    boolean outOfRange = fetched.error == Errors.OFFSET_OUT_OF_RANGE;
    if (partition.verification.overlap instanceof Batch last) {
      compare(last);
    } else if (partition.streaming && (outOfRange || fetched.divergingEpoch >= 0)) {
      // Only a response about the current log end may truncate.
      fetcher.add(partition);
    } else if (outOfRange) {
      restartAtSourceStart();
    } else if (fetched.error != Errors.NONE) {
      retry();
    } else if (fetched.divergingEpoch >= 0) {
      var sourceEnd = new EpochEnd(fetched.divergingEpoch, fetched.divergingEndOffset);
      shard.repair(partition, repair -> repair.toDivergence(sourceEnd));
    } else if (fetched.logStartOffset < partition.partition.logStartOffset()
        && partition.link.position() instanceof PartitionLink.Position log
        && log.skipsRecordsFrom(fetched.logStartOffset)) {
      restartAtSourceStart();
    } else if (partition.verification.inconclusive) {
      shard.compareRecords(partition, fetched.logStartOffset);
    } else if (!partition.verification.isPending()) {
      append();
    } else if (fetched.logStartOffset < partition.sentOffset) {
      partition.verification.onUnreadable(shard.nanos());
      shard.backOff(partition);
    } else if (shard.hasUnmatchedWrites(partition)) {
      restartAtSourceStart();
    } else {
      // The source has deleted all records that could be compared.
      partition.verification.finish();
      fetcher.add(partition);
    }
  }

  private void retry() {
    shard.retry(partition, "The source responds with " + fetched.error + ".");
  }

  private void restartAtSourceStart() {
    // If the log was emptied while it matched the source, no truncation has rewound the groups.
    partition.hadRecords &= !partition.verified;
    boolean groupsRewound = partition.hadRecords;
    boolean hasFetched = partition.hasFetched;
    shard.repair(partition, repair -> repair.toSourceStart(groupsRewound, hasFetched));
  }

  private void compare(Batch last) {
    if (fetched.error != Errors.NONE
        && fetched.error != Errors.OFFSET_OUT_OF_RANGE
        && fetched.error != Errors.CORRUPT_MESSAGE
        && fetched.error != Errors.UNKNOWN_SERVER_ERROR
        && fetched.error != Errors.KAFKA_STORAGE_ERROR) {
      retry();
    } else if (fetched.recordsLength < BatchHeader.SIZE) {
      // The check stays pending during a fetch at the log end.
      partition.verification.overlap = null;
      fetcher.add(partition);
    } else if (partition.verification.accepts(
        last, Batch.ofHeader(records.clear(), fetched.recordsAt))) {
      fetcher.add(partition);
    } else {
      stopAtConflict();
    }
  }

  private void stopAtConflict() {
    partition.onMismatch();
    shard.retry(partition, Verification.CONFLICT);
  }

  private void append() {
    long offset = fetched.readOffset >= 0 ? fetched.readOffset : partition.sentOffset;
    partition.checkContact(shard.nanos());
    long overdueMs =
        partition.uninterrupted
            ? 0
            : MissedTombstones.overdueMs(partition, offset, fetched, records, shard);
    if (overdueMs > 0) {
      if (shard.stateAgeMs() <= overdueMs) {
        shard.repair(partition, MirrorRepair::copyAgain);
      } else {
        // A new copy leaves the mirror empty at first, so an operator must request it.
        partition.onMismatch();
        shard.retry(
            partition,
            "Mirroring was interrupted for longer than delete.retention.ms, so tombstones may be missing."
                + " Pause and resume the link to empty the partition and copy it again.");
      }
      return;
    }
    switch (partition.link.append(
        partition.leaderEpoch, offset, records.clear(), fetched.recordsAt, fetched.recordsLength)) {
      case TAKEN -> fetcher.onAppended(partition, fetched, sentNanos);
      case STALE -> shard.delay(partition, partition.link.awaitsCatalog() ? CATALOG_WAIT_NANOS : 0);
      case SPANS_START -> {
        CutPoint within = CutPoint.Within.firstOf(offset, fetched, records);
        shard.repair(partition, repair -> repair.cut(within));
      }
      case UNLIKE -> stopAtConflict();
      case REFUSED, FAILED, REFILLS, COPY_AGAIN -> shard.retry(partition, describeRefusal(offset));
    }
  }

  private String describeRefusal(long offset) {
    int end = fetched.recordsAt + fetched.recordsLength;
    records.clear();
    for (int at = fetched.recordsAt;
        BatchFraming.sizeAt(records, at, end) > 0;
        at += BatchHeader.sizeInBytes(records, at)) {
      if (BatchHeader.magic(records, at) < RecordBatch.MAGIC_VALUE_V2) {
        return "Offset "
            + BatchHeader.baseOffset(records, at)
            + " has a message format older than 2. Exclude the topic and copy it with MirrorMaker 2, or wait until those records expire.";
      }
    }
    return "Cannot append at offset " + offset + ": the disk is full, or a batch is corrupt.";
  }
}

package io.millrace.linking.mirror;

import io.millrace.linking.partition.LocalLog;
import io.millrace.linking.partition.PartitionLink;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.history.Batch;
import io.millrace.log.history.Comparison;
import io.millrace.log.history.Comparison.Reason;
import io.millrace.log.history.Comparison.Same;
import io.millrace.log.history.Comparison.Unknown;
import io.millrace.log.history.Decision;
import io.millrace.log.history.Decision.Keep;
import io.millrace.log.history.EpochJumps;
import io.millrace.log.history.Facts;
import io.millrace.log.history.Histories;
import io.millrace.log.history.Policy;
import io.millrace.log.history.Role;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The comparison of a mirror's last batch with the source's, which follows each interruption.
/// Nothing is appended while it is pending. If either side cannot read the batch, the mirror still
/// fetches at its log end, because a truncation or the source's retention may make it irrelevant.
final class Verification {
  private static final Logger LOG = LoggerFactory.getLogger(Verification.class);
  private static final long NEVER = Long.MIN_VALUE;

  /// Allows for a download from remote storage, or a repair.
  private static final long GRACE_NANOS = 5_000_000_000L;

  static final String CONFLICT =
      "The source has other records in the same leader epoch, as after a restore from a backup."
          + " The mirror keeps its data. To copy again, delete the topic and the link in this cluster, then create the link."
          + " Before that last step, purge a tiered topic from the trash, and wait until its objects have left the store.";

  private static final String UNREADABLE =
      " cannot read the last mirrored batch, so a divergence cannot be ruled out. Check its disks and remote storage."
          + " To continue without the comparison, pause the link and resume it with --accept unknown.";

  private final MirrorPartition mirror;
  private boolean pending = true;
  private boolean readLocally;
  private long unreadableSinceNanos = NEVER;
  private long waivedEndOffset = -1;

  /// The last batch, while it is being fetched again.
  @Nullable Batch overlap;

  int overlapBytes;

  /// Compaction has changed the batch in either cluster, so earlier records must be compared.
  boolean inconclusive;

  /// The source's next batch has the leader epoch of a later primary.
  boolean precedesSwitch;

  Verification(MirrorPartition mirror) {
    this.mirror = mirror;
  }

  boolean isPending() {
    return pending;
  }

  void require() {
    pending = true;
    inconclusive = false;
    unreadableSinceNanos = NEVER;
  }

  void maybeStart(PartitionLink.Position log) {
    overlap = null;
    try {
      if (pending
          && !log.isEmpty()
          && new LocalLog(mirror.partition, log).header(log.endOffset() - 1)
              instanceof ByteBuffer header) {
        overlap = Batch.ofHeader(header, 0);
        overlapBytes = BatchHeader.sizeInBytes(header, 0);
      }
      pending = overlap != null;
      readLocally = true;
    } catch (KafkaStorageException _) {
      readLocally = false;
    }
  }

  /// Finishes the check, unless the mirror must stop.
  boolean accepts(Batch last, Batch atSource) {
    Comparison result = Histories.compareBatches(last, atSource);
    if (decide(result) == Keep.WAIT) {
      return false;
    }
    // After a later epoch, the fetch at the log end locates the divergence.
    finish();
    inconclusive = !(result instanceof Same) && mirror.link.mayBeCompacted();
    precedesSwitch = atSource.leaderEpoch() - last.leaderEpoch() >= EpochJumps.FAILOVER;
    return true;
  }

  private Decision decide(Comparison result) {
    Facts facts =
        Facts.ofCommitted(mirror.partition.logStartOffset(), mirror.partition.logEndOffset());
    return Policy.decide(Role.MIRROR, result, facts.withAcceptedRisks(false, isWaived()));
  }

  void finish() {
    pending = false;
    overlap = null;
  }

  /// After the grace period, reports the batch, or finishes if the operator has waived the check.
  void onUnreadable(long nowNanos) {
    if (unreadableSinceNanos == NEVER) {
      unreadableSinceNanos = nowNanos;
    }
    if (nowNanos - unreadableSinceNanos < GRACE_NANOS) {
      return;
    }
    if (decide(new Unknown(Reason.UNREADABLE, 0)) == Keep.CONTINUE) {
      LOG.warn(
          "{} continues at offset {} without comparing its last batch with the source's",
          mirror.partition,
          waivedEndOffset);
      finish();
    } else {
      mirror.verified = false;
      mirror.error = unreadable(readLocally);
    }
  }

  static String unreadable(boolean atSource) {
    return (atSource ? "The source" : "This cluster") + UNREADABLE;
  }

  boolean isWaived() {
    return waivedEndOffset == mirror.partition.logEndOffset();
  }

  boolean isReported() {
    return mirror.error instanceof String error && error.endsWith(UNREADABLE);
  }

  /// Applies only to the current last batch.
  void waive() {
    waivedEndOffset = mirror.partition.logEndOffset();
  }
}

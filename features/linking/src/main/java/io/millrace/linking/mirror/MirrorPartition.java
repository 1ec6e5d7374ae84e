package io.millrace.linking.mirror;

import io.millrace.linking.partition.PartitionLink;
import io.millrace.log.history.Batch;
import io.millrace.replication.fetcher.FetchSessionHandler;
import io.millrace.replication.fetcher.FetchSessionHandler.Key;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.partition.Partition;
import org.apache.kafka.common.message.FetchRequestData;
import org.jspecify.annotations.Nullable;

/// The fetch state of one mirror partition that this broker leads. Confined to the loop of its
/// [MirrorShard]; any thread may read the status.
final class MirrorPartition {
  private static final long NEVER = RecoveryPoints.NEVER;
  private static final long MIN_STALL_MS = 1_000;

  /// Without a response for so long, the source's end offset is unknown.
  private static final long MAX_SILENCE_NANOS = 3_000_000_000L;

  final Partition partition;
  final PartitionLink link;
  final Key key;
  final Verification verification = new Verification(this);

  @Nullable MirrorFetcher fetcher;
  int leaderEpoch;
  int sourceEpoch;

  /// The last leader epoch of the source whose high watermark is known to cover all earlier epochs.
  /// A new leader's can be lower than its predecessor's (KIP-207), and then says nothing about the
  /// RPO.
  int settledEpoch;

  long sourceStart;
  int failures;
  long retryNanos;

  /// The log end that the source was last told.
  long sentOffset;

  /// The request with which reading last restarted. Earlier responses do not count.
  long restartedIn;

  /// Whether a pipelined source has sent records since then.
  boolean streaming;

  /// Whether the log was empty or complete at some time since the last interruption.
  boolean uninterrupted;

  /// Whether this leader has seen records in the log, whose leader epochs locate a divergence.
  boolean hadRecords;

  /// Whether the source has ever accepted a fetch offset of this leader.
  boolean hasFetched;

  volatile boolean verified;
  volatile @Nullable String error;

  private final RecoveryPoints recoveryPoints = new RecoveryPoints();
  private final long createdNanos;
  private volatile long sourceEnd = -1;

  /// The fetcher whose responses keep `sourceEnd` current; null after an interruption.
  private volatile @Nullable MirrorFetcher updatedBy;

  /// The mirror has all records that the source had committed at this time.
  private volatile long completeNanos = NEVER;

  /// While the mirror is complete, each response of its fetcher confirms that by omitting it.
  private volatile @Nullable MirrorFetcher confirmedBy;

  // A high watermark that a lagging mirror has yet to reach, and its time.
  private long targetOffset = -1;
  private long targetNanos;
  private long contactNanos = NEVER;

  MirrorPartition(Partition partition, long nowNanos) {
    this.partition = partition;
    this.link = new PartitionLink(partition);
    this.key = new Key(partition.id().topicId(), partition.id().partition());
    this.createdNanos = nowNanos;
  }

  /// States the log end in the session's next request, unless this replica has stopped leading.
  void addTo(FetchSessionHandler session) {
    if (!(link.position() instanceof PartitionLink.Position position)) {
      return;
    }
    sentOffset = position.endOffset();
    var entry =
        new FetchRequestData.FetchPartition()
            .setCurrentLeaderEpoch(sourceEpoch)
            .setFetchOffset(sentOffset)
            .setLastFetchedEpoch(position.lastEpoch());
    if (verification.overlap instanceof Batch last) {
      entry.setFetchOffset(last.lastOffset()).setPartitionMaxBytes(verification.overlapBytes);
      session.add(key, entry, false);
    } else if (verification.isPending()) {
      // The records will be discarded.
      session.add(key, entry.setPartitionMaxBytes(1), false);
    } else {
      session.add(key, entry.setPartitionMaxBytes(MirrorFetcher.MAX_BYTES), streaming);
    }
  }

  /// @param readNanos no later than the time at which the source read the partition
  void onFetched(long endOffset, FetchedPartition fetched, long readNanos) {
    freeze();
    recoveryPoints.onFetched(link.transactionalEnd(), completeNanos, link.cutOffset());
    failures = 0;
    error = null;
    verified = true;
    hasFetched = true;
    updatedBy = fetcher;
    sourceEnd = fetched.highWatermark;
    sourceStart = fetched.logStartOffset;
    if (settledEpoch != sourceEpoch) {
      uninterrupted |= endOffset >= sourceEnd;
    } else if (endOffset >= sourceEnd) {
      completeNanos = readNanos;
      confirmedBy = fetcher;
      targetOffset = -1;
      uninterrupted = true;
    } else if (endOffset >= targetOffset) {
      if (targetOffset >= 0) {
        completeNanos = targetNanos;
      }
      targetOffset = sourceEnd;
      targetNanos = readNanos;
    }
    if (uninterrupted) {
      contactNanos = readNanos;
    }
  }

  /// Later responses say nothing about this partition.
  void freeze() {
    completeNanos = completeNanos();
    contactNanos = Math.max(contactNanos, completeNanos);
    confirmedBy = null;
  }

  /// A stalled connection or process interrupts mirroring without any error. A first copy is
  /// exempt, or a short `delete.retention.ms` would restart it forever.
  void checkContact(long nowNanos) {
    long latestNanos = Math.max(contactNanos, completeNanos());
    long silentMs = completeNanos == NEVER ? 0 : (nowNanos - latestNanos) / 1_000_000;
    if (silentMs > MIN_STALL_MS && silentMs > partition.logConfig().compaction().tombstoneMs()) {
      contactNanos = latestNanos;
      uninterrupted = false;
    }
  }

  void onInterrupted() {
    updatedBy = null;
    uninterrupted = false;
    verification.require();
  }

  /// The source's log does not continue this one.
  void onMismatch() {
    verification.require();
    confirmedBy = null;
    verified = false;
    sourceEnd = -1;
    sourceStart = 0;
    targetOffset = -1;
    completeNanos = NEVER;
    recoveryPoints.clear();
  }

  private long completeNanos() {
    return confirmedBy instanceof MirrorFetcher current
        ? Math.max(completeNanos, current.readNanos())
        : completeNanos;
  }

  /// Null if this broker has not mirrored the partition before.
  @Nullable Long interruptedMs(long nowNanos) {
    return contactNanos == NEVER ? null : (nowNanos - contactNanos) / 1_000_000;
  }

  @Nullable Long rpoMs(long nowNanos) {
    long kept = recoveryPointNanos();
    return kept == NEVER ? null : ageMs(kept, nowNanos);
  }

  /// For alerts, an unknown RPO is at least the time for which it has been unknown.
  long minRpoMs(long nowNanos) {
    return ageMs(recoveryPointNanos(), nowNanos);
  }

  /// Like [#minRpoMs], without the delay of the closed cut.
  long sinceCompleteMs(long nowNanos) {
    return ageMs(completeNanos(), nowNanos);
  }

  private long recoveryPointNanos() {
    return recoveryPoints.at(link.cutOffset(), completeNanos());
  }

  private long ageMs(long nanos, long nowNanos) {
    return Math.max(0, nowNanos - (nanos == NEVER ? createdNanos : nanos)) / 1_000_000;
  }

  /// At the last contact.
  @Nullable Long sourceEnd() {
    long end = sourceEnd;
    return end < 0 ? null : end;
  }

  long lastKnownLag() {
    return Math.max(0, sourceEnd - partition.highWatermark());
  }

  boolean knowsLag(long nowNanos) {
    return sourceEnd >= 0
        && updatedBy instanceof MirrorFetcher current
        && current.respondedNanos() > nowNanos - MAX_SILENCE_NANOS;
  }
}

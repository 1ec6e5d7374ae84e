package io.millrace.replication.session;

import io.millrace.replication.follower.ImpairedFetch;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReadRequest;
import io.millrace.replication.partition.ReadResult;
import io.millrace.replication.waiting.ChangeQueue;
import io.millrace.replication.waiting.Subscription;
import io.millrace.runtime.Invariant;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One partition of a [FetchSession]: what the reader last requested, the result of the last read,
/// and the offsets in the last response. Used by the request that holds the session.
///
/// The result stays valid until the subscription reports a change. A consumer that then requests
/// the end of that result needs no read, and so no visit to the partition's guard.
public final class FetchPartition {

  private final PartitionKey key;
  private final PartitionData requested = new PartitionData();
  private final ReadResult result = new ReadResult();
  private final Subscription<FetchPartition> subscription;

  /// The partition that [#subscription] is subscribed to.
  private @Nullable Partition partition;

  /// Whether the partition or the request has changed since the last read.
  private boolean stale = true;

  /// The size of the records that a delayed fetch has found and released.
  private int releasedBytes;

  /// In a pipelined session, the offset after the batches sent since reading last restarted; or 0.
  private long sentOffset;

  private long reportedHighWatermark = -1;
  private long reportedLogStartOffset = -1;

  // The last lookup of the topic.
  private @Nullable TopicTable table;
  private @Nullable HostedTopic topic;

  /// Partitions with a lower rank are read first.
  long rank;

  /// Its index in the session's list of all partitions; -1 once it is removed.
  int slot = -1;

  /// Whether it is in the session's list of pending partitions.
  boolean pending;

  FetchPartition(PartitionKey key, ChangeQueue<FetchPartition> changes) {
    this.key = key;
    this.subscription = new Subscription<>(changes, this);
  }

  public PartitionKey key() {
    return key;
  }

  public PartitionData requested() {
    return requested;
  }

  public ReadResult result() {
    return result;
  }

  public long sentOffset() {
    return sentOffset;
  }

  /// The topic if this broker hosts any of its partitions.
  public @Nullable HostedTopic topic(TopicTable current) {
    if (table != current) {
      table = current;
      String name = key.topic();
      topic = name != null ? current.topic(name) : current.topic(key.topicId());
    }
    return topic;
  }

  /// A request names this partition.
  ///
  /// @param mustRead whether the request matters to the partition even at the end of its log
  void update(PartitionData next, boolean mustRead) {
    if (!mustRead && isEndOfResult(next)) {
      result.skipToEnd();
      releasedBytes = 0;
    } else {
      stale = true;
    }
    requested.copyFrom(next);
    if (!next.continues) {
      sentOffset = 0;
      if (lacksReportedLogStart(next)) {
        reportedLogStartOffset = -1;
      }
    }
  }

  /// A follower that names a new position ignores the responses in flight. It cannot join the ISR
  /// before it has the log start offset, so that is sent again. Consumers send no such offset.
  private boolean lacksReportedLogStart(PartitionData next) {
    long start = ImpairedFetch.logStartOffset(next.logStartOffset);
    return start >= 0 && start < reportedLogStartOffset;
  }

  /// Whether `next` would pass the checks that the last read has passed, and find no records.
  private boolean isEndOfResult(PartitionData next) {
    return result.endsAt(next.fetchOffset)
        && next.currentLeaderEpoch == requested.currentLeaderEpoch
        && (next.lastFetchedEpoch < 0
            || (next.lastFetchedEpoch == requested.lastFetchedEpoch
                && next.fetchOffset == requested.fetchOffset));
  }

  /// Its subscription was signalled.
  ///
  /// @return false if the last read has seen that change already
  boolean onSignal() {
    stale |= partition == null || partition.progress() != result.progress();
    return stale;
  }

  void invalidate() {
    stale = true;
  }

  /// Whether a read would repeat the last result, which has no records. Takes no guard. The high
  /// watermark is compared because a producer can be acknowledged before the signal arrives.
  public boolean isCurrent(Partition hosted) {
    return hosted == partition && isCaughtUp() && hosted.highWatermark() == result.highWatermark();
  }

  boolean isCaughtUp() {
    return !stale && result.atEnd();
  }

  /// Reads the partition, after subscribing to it (S2 of [ChangeQueue]).
  public void read(Partition hosted, ReadRequest request) {
    if (hosted != partition) {
      partition = hosted;
      subscription.subscribe(hosted.watchers());
    }
    discardRecords();
    stale = false;
    hosted.read(request, result);
  }

  /// The partition is not here, or the reader may not read it.
  public void refuse(Errors error) {
    unsubscribe();
    discardRecords();
    result.refuse(error);
  }

  void unsubscribe() {
    subscription.cancel();
    partition = null;
    table = null;
    topic = null;
    stale = true;
  }

  /// The size of the records that the last read found, whether or not they were released.
  public int availableBytes() {
    return result.bytes() + releasedBytes;
  }

  /// Keeps only the size of the records, so that a delayed fetch holds no file open.
  public void releaseRecords() {
    releasedBytes += result.bytes();
    result.release();
  }

  void discardRecords() {
    releasedBytes = 0;
    result.release();
  }

  /// Whether an incremental response must include this partition.
  public boolean mustRespond() {
    return result.bytes() > 0
        || result.error() != Errors.NONE
        || result.diverging() != null
        || result.preferredReplica() >= 0
        || reportedHighWatermark != result.highWatermark()
        || reportedLogStartOffset != result.logStartOffset();
  }

  /// Whether a follower should get a response although there may be no records. A deletion waits
  /// for its log start offset, and consumers may wait for its high watermark.
  public boolean hasOffsetsForFollower() {
    return reportedLogStartOffset != result.logStartOffset()
        || (reportedHighWatermark != result.highWatermark() && result.atEnd());
  }

  /// The result is about to be encoded.
  void onResponse(int replicaId) {
    Invariant.check(releasedBytes == 0, "a response omits records that a delayed fetch has found");
    // After an error the partition is included again, whatever its high watermark.
    reportedHighWatermark = result.error() == Errors.NONE ? result.highWatermark() : -1;
    reportedLogStartOffset = result.logStartOffset();
    int bytes = result.bytes();
    if (bytes > 0) {
      sentOffset = Math.max(0, result.nextOffset());
      result.throttle().record(bytes);
      Invariant.present(partition, "partition of records").countSent(replicaId, bytes);
    }
  }
}

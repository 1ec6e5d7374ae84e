package io.millrace.tiering.catalog;

import io.millrace.log.epoch.LeaderEpochs;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;

/// One segment in remote storage. Kafka's class for it takes four times the memory, and a broker
/// knows millions.
///
/// @param endOffset the first offset behind it
/// @param timestampMs the largest of its records
/// @param lastEpoch leader epoch of its last offset
/// @param epochs leader epochs and their first offsets in turn; empty where one epoch has all
///   offsets
/// @param custom what the store wants to be told with each call
/// @param changedMs when it came into its state
/// @param recordOffset of its first record in `__remote_log_metadata`
public record RemoteSegment(
    TopicIdPartition partition,
    long idHigh,
    long idLow,
    long startOffset,
    long endOffset,
    int size,
    long timestampMs,
    int lastEpoch,
    long[] epochs,
    boolean hasAborted,
    @Nullable CustomMetadata custom,
    @Nullable Compacted compacted,
    RemoteLogSegmentState state,
    int brokerId,
    long changedMs,
    long recordOffset) {

  private static final long[] ONE_EPOCH = {};

  /// @param partition equal to the record's, and shared by all its segments
  public static RemoteSegment of(
      TopicIdPartition partition, RemoteLogSegmentMetadata record, long recordOffset) {
    long[] epochs = new long[2 * record.segmentLeaderEpochs().size()];
    int i = 0;
    for (Map.Entry<Integer, Long> epoch : record.segmentLeaderEpochs().entrySet()) {
      epochs[i++] = epoch.getKey();
      epochs[i++] = epoch.getValue();
    }
    Uuid id = record.remoteLogSegmentId().id();
    return new RemoteSegment(
        partition,
        id.getMostSignificantBits(),
        id.getLeastSignificantBits(),
        record.startOffset(),
        record.endOffset() + 1,
        record.segmentSizeInBytes(),
        record.maxTimestampMs(),
        (int) epochs[i - 2],
        i == 2 && epochs[1] == record.startOffset() ? ONE_EPOCH : epochs,
        !record.isTxnIdxEmpty(),
        record.customMetadata().orElse(null),
        null,
        record.state(),
        record.brokerId(),
        record.eventTimestampMs(),
        recordOffset);
  }

  RemoteSegment with(RemoteLogSegmentMetadataUpdate update, @Nullable Compacted now) {
    return new RemoteSegment(
        partition,
        idHigh,
        idLow,
        startOffset,
        endOffset,
        size,
        timestampMs,
        lastEpoch,
        epochs,
        hasAborted,
        update.customMetadata().orElse(custom),
        now,
        update.state(),
        update.brokerId(),
        update.eventTimestampMs(),
        recordOffset);
  }

  /// Whether readers may be served from it.
  public boolean isLive() {
    return state == RemoteLogSegmentState.COPY_SEGMENT_FINISHED;
  }

  /// Whether it only waits for its objects to be deleted.
  public boolean isDiscarded() {
    return state == RemoteLogSegmentState.DELETE_SEGMENT_STARTED;
  }

  public Uuid id() {
    return new Uuid(idHigh, idLow);
  }

  /// Whether it holds the records of a log with these epochs. Two logs with the same epoch at an
  /// offset are equal up to there, so the last offset decides.
  public boolean belongsTo(LeaderEpochs history) {
    return Math.max(0, history.epochForOffset(endOffset - 1)) == lastEpoch;
  }

  /// As stores take it.
  public RemoteLogSegmentMetadata metadata() {
    Map<Integer, Long> starts = new TreeMap<>();
    starts.put(lastEpoch, startOffset);
    for (int i = 0; i < epochs.length; i += 2) {
      starts.put((int) epochs[i], epochs[i + 1]);
    }
    return new RemoteLogSegmentMetadata(
        new RemoteLogSegmentId(partition, id()),
        startOffset,
        endOffset - 1,
        timestampMs,
        brokerId,
        changedMs,
        size,
        Optional.ofNullable(custom),
        state,
        starts,
        !hasAborted);
  }

  /// A snapshot for a store, converted one segment at a time.
  public static Iterable<RemoteLogSegmentMetadata> metadataOf(Collection<RemoteSegment> segments) {
    List<RemoteSegment> snapshot = List.copyOf(segments);
    return () -> snapshot.stream().map(RemoteSegment::metadata).iterator();
  }

  @Override
  public String toString() {
    return "remote segment "
        + id()
        + " of "
        + partition.topicPartition()
        + " (offsets "
        + startOffset
        + " to "
        + (endOffset - 1)
        + ")";
  }
}

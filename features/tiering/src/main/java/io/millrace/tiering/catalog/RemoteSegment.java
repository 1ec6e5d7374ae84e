package io.millrace.tiering.catalog;

import io.millrace.log.epoch.LeaderEpochs;
import java.util.Collection;
import java.util.Comparator;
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
///   offsets. [Unverified][#unverifiedFrom] epochs come first
/// @param custom what the store wants to be told with each call
/// @param retired whether it is live only because the trash may need it
/// @param changedMs when it came into its state, or was retired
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
    boolean retired,
    int brokerId,
    long changedMs,
    long recordOffset) {

  /// The greatest segment ends the latest history. Unverified epochs may belong to an undone one.
  public static final Comparator<RemoteSegment> BY_PROGRESS =
      Comparator.comparingInt(RemoteSegment::lastEpoch)
          .thenComparingLong(RemoteSegment::verifiedEnd);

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
        false,
        record.brokerId(),
        record.eventTimestampMs(),
        recordOffset);
  }

  RemoteSegment with(RemoteLogSegmentMetadataUpdate update, Change change) {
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
        change.compacted(),
        update.state(),
        change.retired(),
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
    return isVerified() && Math.max(0, history.epochForOffset(endOffset - 1)) == lastEpoch;
  }

  /// Marks the epochs that begin at or above the offset as unverified, except for the first. A
  /// restored log may reuse them for other records, or lack them, so the segment then [belongs
  /// to][#belongsTo] no log. They are stored as their complements, which Kafka's format permits.
  static RemoteLogSegmentMetadata unverifiedFrom(long offset, RemoteLogSegmentMetadata segment) {
    int first = segment.segmentLeaderEpochs().tailMap(0).firstKey();
    Map<Integer, Long> marked = new TreeMap<>();
    segment
        .segmentLeaderEpochs()
        .forEach(
            (epoch, start) -> marked.put(epoch > first && start >= offset ? ~epoch : epoch, start));
    return copy(segment, segment.startOffset(), segment.segmentSizeInBytes(), marked);
  }

  /// The segment belongs to no log, but is [servable][#servableEnd] as before: no log has an epoch
  /// below the 0 that is added as unverified.
  static RemoteLogSegmentMetadata unverified(long offset, RemoteLogSegmentMetadata segment) {
    return withEpoch(segment, ~0, Math.max(offset, segment.startOffset()));
  }

  /// The segment is [servable][#servableEnd] only below the offset: every log has a lower epoch
  /// there than the one that is added as unverified.
  static RemoteLogSegmentMetadata divergedAt(long offset, RemoteLogSegmentMetadata segment) {
    return withEpoch(unverifiedFrom(offset, segment), ~Integer.MAX_VALUE, offset);
  }

  /// Stands for the offsets from this one on, of a segment whose objects are deleted. Reads of them
  /// keep failing, where a gap could be skipped.
  RemoteLogSegmentMetadata remainder(long offset) {
    Map<Integer, Long> starts =
        new TreeMap<>(metadata().segmentLeaderEpochs().tailMap(epochAt(offset)));
    starts.put(epochAt(offset), offset);
    long bytes = Math.ceilDiv(size * (endOffset - offset), endOffset - startOffset);
    return copy(metadata(), offset, (int) bytes, starts);
  }

  private static RemoteLogSegmentMetadata withEpoch(
      RemoteLogSegmentMetadata segment, int epoch, long start) {
    Map<Integer, Long> epochs = new TreeMap<>(segment.segmentLeaderEpochs());
    epochs.put(epoch, start);
    return copy(segment, segment.startOffset(), segment.segmentSizeInBytes(), epochs);
  }

  private static RemoteLogSegmentMetadata copy(
      RemoteLogSegmentMetadata segment, long startOffset, int size, Map<Integer, Long> epochs) {
    return new RemoteLogSegmentMetadata(
        segment.remoteLogSegmentId(),
        startOffset,
        segment.endOffset(),
        segment.maxTimestampMs(),
        segment.brokerId(),
        segment.eventTimestampMs(),
        size,
        segment.customMetadata(),
        segment.state(),
        epochs,
        segment.isTxnIdxEmpty());
  }

  boolean isVerified() {
    return !isUnverified(0);
  }

  private boolean isUnverified(int index) {
    return index < epochs.length && epochs[index] < 0;
  }

  private long verifiedEnd() {
    long end = endOffset;
    for (int i = 0; isUnverified(i); i += 2) {
      end = Math.min(end, epochs[i + 1]);
    }
    return end;
  }

  /// The start of the first unverified epoch at which the log has an earlier one, and therefore
  /// other records. Otherwise the segment's end.
  public long servableEnd(LeaderEpochs history) {
    long end = endOffset;
    for (int i = 0; isUnverified(i); i += 2) {
      int own = history.epochForOffset(epochs[i + 1]);
      if (own >= 0 && own < ~epochs[i]) {
        end = Math.min(end, epochs[i + 1]);
      }
    }
    return end;
  }

  /// The last verified leader epoch that begins at or below the offset, or else the first.
  public int epochAt(long offset) {
    int epoch = lastEpoch;
    for (int i = epochs.length - 2;
        i > 0 && epochs[i + 1] > offset && !isUnverified(i - 2);
        i -= 2) {
      epoch = (int) epochs[i - 2];
    }
    return epoch;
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

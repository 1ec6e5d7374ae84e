package io.millrace.tiering.catalog;

import io.millrace.tiering.host.TierHost;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;

/// One record of `__remote_log_metadata`.
///
/// @param compacted where it makes a compacted segment live
/// @param retired see [RemoteSegment#retired]
public record Change(RemoteLogMetadata record, @Nullable Compacted compacted, boolean retired) {

  public Change(RemoteLogMetadata record, @Nullable Compacted compacted) {
    this(record, compacted, false);
  }

  public static Change discarding(TierHost host, RemoteSegment segment) {
    return of(host, segment, RemoteLogSegmentState.DELETE_SEGMENT_STARTED);
  }

  /// The segment stays live, and so is unchanged for readers that do not know the header.
  public static Change retiring(TierHost host, RemoteSegment segment, boolean retired) {
    return new Change(of(host, segment, segment.state()).record, segment.compacted(), retired);
  }

  /// The two records that make a stored segment live. Repeating them has no effect.
  public static List<Change> announcing(RemoteLogSegmentMetadata segment) {
    return List.of(
        new Change(
            new RemoteLogSegmentMetadata(
                segment.remoteLogSegmentId(),
                segment.startOffset(),
                segment.endOffset(),
                segment.maxTimestampMs(),
                segment.brokerId(),
                segment.eventTimestampMs(),
                segment.segmentSizeInBytes(),
                segment.segmentLeaderEpochs(),
                segment.isTxnIdxEmpty()),
            null),
        new Change(
            new RemoteLogSegmentMetadataUpdate(
                segment.remoteLogSegmentId(),
                segment.eventTimestampMs(),
                segment.customMetadata(),
                RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
                segment.brokerId()),
            null));
  }

  /// The records that give a live segment other metadata, since an update cannot. They must be in
  /// one batch.
  static List<Change> replacing(TierHost host, RemoteSegment old, RemoteLogSegmentMetadata next) {
    List<Change> announced = announcing(next);
    return List.of(
        discarding(host, old),
        of(host, old, RemoteLogSegmentState.DELETE_SEGMENT_FINISHED),
        announced.getFirst(),
        new Change(announced.getLast().record, old.compacted()));
  }

  /// The next batch that keeps the segments beyond a log's end from ever counting as copies of its
  /// records; empty if none is left. Live ones still serve offsets that have left the disk.
  public static List<Change> unverifying(
      TierHost host, PartitionSegments segments, long logEndOffset) {
    return segments.all().stream()
        .filter(it -> it.endOffset() > logEndOffset && !it.isDiscarded() && it.isVerified())
        .limit(Catalog.MOST_CHANGES / 4)
        .map(it ->
            it.isLive()
                ? replacing(host, it, RemoteSegment.unverified(logEndOffset, it.metadata()))
                : List.of(discarding(host, it)))
        .flatMap(List::stream)
        .toList();
  }

  /// A segment goes into another state.
  public static Change of(TierHost host, RemoteSegment segment, RemoteLogSegmentState state) {
    return new Change(
        new RemoteLogSegmentMetadataUpdate(
            new RemoteLogSegmentId(segment.partition(), segment.id()),
            host.nowMs(),
            Optional.ofNullable(segment.custom()),
            state,
            host.brokerId()),
        null);
  }
}

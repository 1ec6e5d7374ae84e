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
public record Change(RemoteLogMetadata record, @Nullable Compacted compacted) {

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

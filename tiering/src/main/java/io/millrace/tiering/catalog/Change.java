package io.millrace.tiering.catalog;

import io.millrace.tiering.host.TierHost;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;

/// One record of `__remote_log_metadata`.
///
/// @param compacted where it makes a compacted segment live
public record Change(RemoteLogMetadata record, @Nullable Compacted compacted) {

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

package io.millrace.tiering.store;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// What a restore needs of a partition when its cluster is lost.
///
/// @param leaderEpoch of the leader that wrote it. The manifest of the highest epoch counts
/// @param partitions how many the topic has
/// @param settings the topic's own
/// @param defaults the leader's defaults for topic settings; empty in a manifest of version 1
/// @param segments those that readers are served from, in ascending order. They may overlap
/// @param trimmed the live ones below the log start, which the trash may need
/// @param compactedBelow how far compaction has read the segments; -1 if that is not recorded
public record PartitionManifest(
    TopicIdPartition partition,
    int leaderEpoch,
    int partitions,
    int replicas,
    SortedMap<String, String> settings,
    SortedMap<String, String> defaults,
    long logStartOffset,
    List<RemoteLogSegmentMetadata> segments,
    List<RemoteLogSegmentMetadata> trimmed,
    long compactedBelow) {

  public PartitionManifest withSegments(long startOffset, List<RemoteLogSegmentMetadata> others) {
    return new PartitionManifest(
        partition,
        leaderEpoch,
        partitions,
        replicas,
        settings,
        defaults,
        startOffset,
        others,
        List.of(),
        compactedBelow);
  }

  /// Stands in for a manifest that is lost.
  public static PartitionManifest empty(TopicIdPartition partition, int leaderEpoch) {
    return new PartitionManifest(
        partition,
        leaderEpoch,
        partition.partition() + 1,
        1,
        new TreeMap<>(),
        new TreeMap<>(),
        0,
        List.of(),
        List.of(),
        0);
  }
}

package io.millrace.toolkit.tier;

import io.millrace.admin.text.ByteCount;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.toolkit.Json;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// What a manifest says of a partition, for people and programs.
///
/// @param end behind the last remote offset. An earlier segment may reach further with undone
///   records
public record StoredPartition(TopicIdPartition id, long start, long end, int segments, long bytes) {

  public static StoredPartition of(PartitionManifest manifest) {
    List<RemoteLogSegmentMetadata> segments = manifest.segments();
    long start =
        Math.max(
            manifest.logStartOffset(), segments.isEmpty() ? 0 : segments.getFirst().startOffset());
    return new StoredPartition(
        manifest.partition(),
        start,
        segments.isEmpty() ? start : Math.max(start, segments.getLast().endOffset() + 1),
        segments.size(),
        segments.stream().mapToLong(RemoteLogSegmentMetadata::segmentSizeInBytes).sum());
  }

  public static String range(long start, long end) {
    return start < end ? start + ".." + (end - 1) : "none";
  }

  public Map<String, Object> toJson() {
    return Json.object(
        "topic",
        id.topic(),
        "id",
        id.topicId().toString(),
        "partition",
        id.partition(),
        "start",
        start,
        "remote_end",
        end,
        "segments",
        segments,
        "bytes",
        bytes);
  }

  @Override
  public String toString() {
    return id.topicPartition()
        + "  offsets "
        + range(start, end)
        + "  segments "
        + segments
        + "  "
        + ByteCount.text(bytes);
  }
}

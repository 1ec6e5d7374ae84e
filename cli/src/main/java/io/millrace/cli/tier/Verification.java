package io.millrace.cli.tier;

import io.millrace.cli.command.CommandFailure;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.objects.Inventory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// What a partition's objects are like, compared with its manifest.
///
/// @param unlisted objects of no listed segment: uploads and deletions under way, or leftovers
record Verification(PartitionManifest manifest, List<String> problems, int unlisted) {

  /// @param readAll whether every byte is read, or only names and sizes
  static Verification of(OpenStore store, TopicIdPartition partition, boolean readAll) {
    PartitionManifest manifest = store.ask(it -> it.manifest(partition));
    Map<String, Long> sizes = store.ask(it -> it.sizes(partition));
    Map<RemoteLogSegmentId, List<String>> damaged = new LinkedHashMap<>();
    for (RemoteLogSegmentMetadata segment : manifest.segments()) {
      List<String> found = Inventory.tickOff(segment, sizes);
      if (found.isEmpty() && readAll) {
        found = read(store, segment);
      }
      if (!found.isEmpty()) {
        damaged.put(segment.remoteLogSegmentId(), found);
      }
    }
    List<String> problems = gaps(manifest.segments());
    if (!damaged.isEmpty()) {
      // What a running cluster has deleted meanwhile is not damaged.
      store
          .ask(it -> it.manifest(partition))
          .segments()
          .forEach(segment ->
              problems.addAll(damaged.getOrDefault(segment.remoteLogSegmentId(), List.of())));
    }
    return new Verification(manifest, problems, sizes.size());
  }

  private static List<String> read(OpenStore store, RemoteLogSegmentMetadata segment) {
    try {
      store.ask(it -> it.check(segment));
      return List.of();
    } catch (CommandFailure failure) {
      return List.of(failure.message());
    }
  }

  private static List<String> gaps(List<RemoteLogSegmentMetadata> segments) {
    List<String> gaps = new ArrayList<>();
    long end = -1;
    for (RemoteLogSegmentMetadata segment : segments) {
      if (end >= 0 && segment.startOffset() > end) {
        gaps.add("no segment has the offsets " + StoredPartition.range(end, segment.startOffset()));
      }
      end = Math.max(end, segment.endOffset() + 1);
    }
    return gaps;
  }
}

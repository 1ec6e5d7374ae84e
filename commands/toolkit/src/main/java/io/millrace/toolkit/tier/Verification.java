package io.millrace.toolkit.tier;

import io.millrace.log.config.LogConfig;
import io.millrace.tiering.store.Owner;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.objects.Inventory;
import io.millrace.toolkit.CommandFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// What a partition's objects are like, compared with its manifest.
///
/// @param manifest the latest that is intact; an empty one if there is none
/// @param unlisted objects of no listed segment: uploads and deletions under way, or leftovers
public record Verification(
    PartitionManifest manifest, Optional<Owner> owner, List<String> problems, int unlisted) {

  /// Verifies all partitions of a topic, including those of which no object is left.
  ///
  /// @param found the partitions that have objects
  /// @param readAll whether every byte is read, or only names and sizes
  public static void ofTopic(
      OpenStore store,
      List<TopicIdPartition> found,
      boolean readAll,
      Consumer<Verification> results) {
    TopicIdPartition last = found.getLast();
    int count = last.partition() + 1;
    for (int index = 0; index < count; index++) {
      Verification result =
          of(store, new TopicIdPartition(last.topicId(), index, last.topic()), readAll);
      if (LogConfig.of(result.manifest.settings()).tier().enabled()) {
        count = Math.max(count, result.manifest.partitions());
      }
      results.accept(result);
    }
  }

  private static Verification of(OpenStore store, TopicIdPartition partition, boolean readAll) {
    List<String> problems = new ArrayList<>();
    PartitionManifest manifest;
    try {
      manifest = store.ask(it -> it.manifest(partition));
    } catch (CommandFailure failure) {
      problems.add(failure.message());
      manifest = intactManifest(store, partition);
    }
    Optional<Owner> owner = store.owner(partition);
    // Brokers that write no defaults write no owner record either.
    if (owner.isPresent() || !manifest.defaults().isEmpty()) {
      try {
        store.verifyOwner(partition);
      } catch (CommandFailure failure) {
        problems.add(failure.message());
      }
    }
    Map<String, Long> sizes = store.ask(it -> it.sizes(partition));
    problems.addAll(gaps(manifest));
    problems.addAll(damage(store, manifest, sizes, readAll));
    return new Verification(manifest, owner, problems, sizes.size());
  }

  private static PartitionManifest intactManifest(OpenStore store, TopicIdPartition partition) {
    return store
        .ask(it -> it.intactManifest(partition))
        .orElse(PartitionManifest.empty(partition, 0));
  }

  private static List<String> damage(
      OpenStore store, PartitionManifest manifest, Map<String, Long> sizes, boolean readAll) {
    Map<RemoteLogSegmentId, List<String>> damaged = new LinkedHashMap<>();
    for (RemoteLogSegmentMetadata segment : manifest.segments()) {
      List<String> found = new ArrayList<>(Inventory.tickOff(segment, sizes));
      if (readAll) {
        found.addAll(store.ask(it -> it.damage(segment)));
      }
      if (!found.isEmpty()) {
        damaged.put(segment.remoteLogSegmentId(), found);
      }
    }
    if (damaged.isEmpty()) {
      return List.of();
    }
    // What a running cluster has deleted meanwhile is not damaged.
    return store
        .ask(it -> it.intactManifest(manifest.partition()))
        .orElse(manifest)
        .segments()
        .stream()
        .flatMap(segment -> damaged.getOrDefault(segment.remoteLogSegmentId(), List.of()).stream())
        .toList();
  }

  private static List<String> gaps(PartitionManifest manifest) {
    List<String> gaps = new ArrayList<>();
    long end = manifest.logStartOffset();
    for (RemoteLogSegmentMetadata segment : manifest.segments()) {
      if (segment.startOffset() > end) {
        gaps.add("no segment has the offsets " + StoredPartition.range(end, segment.startOffset()));
      }
      end = Math.max(end, segment.endOffset() + 1);
    }
    return gaps;
  }
}

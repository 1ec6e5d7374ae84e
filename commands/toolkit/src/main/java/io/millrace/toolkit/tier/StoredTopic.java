package io.millrace.toolkit.tier;

import io.millrace.log.history.EpochJumps;
import io.millrace.log.producer.ProducerSnapshot;
import io.millrace.metadata.controller.TopicOrigin;
import io.millrace.tiering.store.Owner;
import io.millrace.tiering.store.PartitionManifest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/// A topic in a store, as a restore sees it.
///
/// @param partitions all of them, in order
public record StoredTopic(List<Verification> partitions) {

  public static StoredTopic read(OpenStore store, List<TopicIdPartition> found, boolean readAll) {
    List<Verification> partitions = new ArrayList<>();
    Verification.ofTopic(store, found, readAll, partitions::add);
    return new StoredTopic(partitions);
  }

  public List<PartitionManifest> manifests() {
    return partitions.stream().map(Verification::manifest).toList();
  }

  public List<String> problems() {
    return partitions.stream()
        .flatMap(each ->
            each.problems().stream()
                .map(problem -> each.manifest().partition().topicPartition() + ": " + problem))
        .toList();
  }

  /// Empty if no partition has an owner record.
  public Optional<Owner> owner() {
    return partitions.stream()
        .flatMap(each -> each.owner().stream())
        .max(Comparator.comparingInt(Owner::leaderEpoch));
  }

  /// The manifest with the topic's latest settings; empty if all are lost.
  public Optional<PartitionManifest> newest() {
    return manifests().stream()
        .filter(each -> !each.settings().isEmpty())
        .max(
            Comparator.comparing((PartitionManifest each) -> !each.defaults().isEmpty())
                .thenComparingLong(StoredTopic::lastCopyMs));
  }

  public TopicOrigin origin(OpenStore store) {
    List<PartitionManifest> manifests = manifests();
    int lastEpoch =
        manifests.stream()
            .mapToInt(PartitionManifest::leaderEpoch)
            .reduce(owner().map(Owner::leaderEpoch).orElse(0), Math::max);
    return new TopicOrigin(
        manifests.getFirst().partition().topicId(),
        lastEpoch + EpochJumps.TIER_RESTORE,
        manifests.stream().mapToLong(each -> highestProducerId(store, each)).max().orElseThrow());
  }

  private static long lastCopyMs(PartitionManifest manifest) {
    return manifest.segments().stream()
        .mapToLong(RemoteLogSegmentMetadata::eventTimestampMs)
        .max()
        .orElse(0);
  }

  private static long highestProducerId(OpenStore store, PartitionManifest manifest) {
    return manifest.segments().isEmpty()
        ? 0
        : ProducerSnapshot.highestId(
            store.ask(it -> it.index(manifest.segments().getLast(), IndexType.PRODUCER_SNAPSHOT)));
  }
}

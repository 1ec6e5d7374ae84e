package io.millrace.simulation.audit.tier;

import io.millrace.replication.partition.Partition;
import io.millrace.simulation.bucket.Bucket;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// Once the trash is empty and the logs are idle, every sealed segment is copied, every remote
/// segment is needed, and every object has its segment. [CopiedBeforeDropped] and [RemoteDataStays]
/// check that segments have their objects.
///
/// @param leaders of all partitions that exist
/// @param mayKeepRetired the partitions whose segments below the log start may wait for the trash
///   to expire. [StoreIsEmptied] checks them afterwards
/// @param mayKeepDeleted the same for the objects of deleted topics
public record ObjectsMatchCatalog(
    Map<History, Partition> leaders,
    CatalogModel catalog,
    Bucket bucket,
    Predicate<History> mayKeepRetired,
    boolean mayKeepDeleted) {

  static final String SEGMENTS = "segments/";

  /// The first violation.
  public Optional<String> offender() {
    return Stream.of(
            leaders.keySet().stream()
                .filter(this::lacksCopy)
                .map(it -> it.id() + " is copied only up to " + catalog.copiedBelow(it)),
            catalog.all().stream()
                .filter(it -> isChecked(it.topicIdPartition().topicId(), partitionOf(it)))
                .filter(it -> !catalog.isForgotten(it.remoteLogSegmentId().id().toString()))
                .filter(it -> !isNeeded(it))
                .map(it -> "no log needs " + it),
            bucket.below(SEGMENTS).keySet().stream()
                .filter(key -> isChecked(topicOf(key), Integer.parseInt(key.split("/", -1)[3])))
                .filter(key -> catalog.ownerOf(key).isEmpty() && !catalog.isForgotten(key))
                .map(key -> "no segment has " + key),
            // Only a later listing finds the manifest of a partition that the catalog lacks.
            bucket.below("").keySet().stream()
                .filter(key -> catalog.knowsPartitionOf(key) && !catalog.hasLostRecords())
                .filter(key -> !exists(topicOf(key)) && !mayKeepDeleted)
                .map(key -> "no topic has " + key))
        .flatMap(found -> found)
        .findFirst();
  }

  private boolean lacksCopy(History history) {
    Partition leader = leaders.get(history);
    return leader != null
        && !history.isRewound()
        && leader.hosted().log().config().tier().copies()
        && leader.lastStableOffset() == leader.logEndOffset()
        && catalog.copiedBelow(history) < leader.hosted().log().activeSegmentBaseOffset();
  }

  private boolean isNeeded(RemoteLogSegmentMetadata segment) {
    return catalog.isLive(segment)
        && leaders.entrySet().stream()
            .filter(it -> it.getKey().id().equals(segment.topicIdPartition()))
            .anyMatch(it ->
                segment.endOffset() >= it.getValue().logStartOffset()
                    || mayKeepRetired.test(it.getKey()));
  }

  /// The segments beyond a truncation stay until their offsets are uploaded again.
  private boolean isChecked(Uuid topic, int partition) {
    return exists(topic)
        ? leaders.keySet().stream()
            .filter(History::isRewound)
            .noneMatch(it -> it.id().topicId().equals(topic) && it.id().partition() == partition)
        : !mayKeepDeleted;
  }

  private boolean exists(Uuid topic) {
    return leaders.keySet().stream().anyMatch(it -> it.id().topicId().equals(topic));
  }

  private static int partitionOf(RemoteLogSegmentMetadata segment) {
    return segment.topicIdPartition().partition();
  }

  private static Uuid topicOf(String key) {
    return Uuid.fromString(key.split("/", -1)[2]);
  }
}

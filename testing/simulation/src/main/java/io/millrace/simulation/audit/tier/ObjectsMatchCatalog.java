package io.millrace.simulation.audit.tier;

import io.millrace.replication.partition.Partition;
import io.millrace.simulation.bucket.Bucket;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// At rest every sealed segment is copied, every remote segment is needed, and every object has its
/// segment. [CopiedBeforeDropped] and [RemoteDataStays] see that segments have their objects.
public final class ObjectsMatchCatalog {

  static final String SEGMENTS = "segments/";

  private ObjectsMatchCatalog() {}

  /// What is not at rest yet.
  ///
  /// @param leaders of all tiered partitions
  public static Optional<String> offender(
      Map<History, Partition> leaders, CatalogModel catalog, Bucket bucket) {
    Collection<Partition> partitions = leaders.values();
    return Stream.of(
            leaders.entrySet().stream()
                .filter(log ->
                    catalog.copiedBelow(log.getKey())
                        < log.getValue().hosted().log().activeSegmentBaseOffset())
                .map(log ->
                    log.getKey().id()
                        + " is copied only up to "
                        + catalog.copiedBelow(log.getKey())),
            catalog.all().stream()
                .filter(
                    segment -> !catalog.isForgotten(segment.remoteLogSegmentId().id().toString()))
                .filter(segment ->
                    !catalog.isLive(segment)
                        || partitions.stream().noneMatch(log -> needs(log, segment)))
                .map(segment -> "nobody needs " + segment),
            bucket.below(SEGMENTS).keySet().stream()
                .filter(key -> catalog.ownerOf(key).isEmpty() && !catalog.isForgotten(key))
                .map(key -> "no segment has " + key),
            // The manifest of a partition that never had a segment is deleted on a best effort.
            // So is that of a partition which the catalog has lost.
            bucket.below("").keySet().stream()
                .filter(key -> catalog.knowsTopicOf(key) && !catalog.hasLostRecords())
                .filter(key ->
                    partitions.stream()
                        .noneMatch(log -> key.contains(log.id().topicId().toString())))
                .map(key -> "no topic has " + key))
        .flatMap(found -> found)
        .findFirst();
  }

  private static boolean needs(Partition log, RemoteLogSegmentMetadata segment) {
    return segment.topicIdPartition().equals(log.id())
        && segment.endOffset() >= log.logStartOffset();
  }
}

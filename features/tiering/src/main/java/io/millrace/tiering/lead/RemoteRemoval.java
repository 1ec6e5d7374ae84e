package io.millrace.tiering.lead;

import io.millrace.runtime.Invariant;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.PartitionSegments;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// The only place that deletes records from the store. Each method is one reason, and asserts its
/// precondition. `RemovalArchitectureTest` forbids other paths.
final class RemoteRemoval {
  private RemoteRemoval() {}

  /// The catalog has discarded the segment.
  static void discarded(TierHost host, RemoteSegment segment, Completion<Done> then) {
    Invariant.check(segment.isDiscarded(), "I3: the %s is deleted before it is discarded", segment);
    host.store().delete(segment.metadata(), then);
  }

  /// The upload can never become live.
  static void withdrawn(
      TierHost host, Catalog catalog, RemoteLogSegmentMetadata segment, Completion<Done> then) {
    PartitionSegments known = catalog.segmentsOf(segment.topicIdPartition());
    Invariant.check(
        known == null || !known.isLive(segment.remoteLogSegmentId().id()),
        "I2: a live segment is never withdrawn");
    host.store().delete(segment, then);
  }

  /// The topic is deleted, and has left the trash.
  static void topicDeleted(
      TierHost host, Catalog catalog, TopicIdPartition partition, Completion<Done> then) {
    Invariant.check(
        catalog.image().topics().getTopic(partition.topicId()) == null,
        "%s is deleted from the store, but exists",
        partition);
    host.store().deletePartition(partition, then);
  }
}

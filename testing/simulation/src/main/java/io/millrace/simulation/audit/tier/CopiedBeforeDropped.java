package io.millrace.simulation.audit.tier;

import io.millrace.simulation.bucket.Bucket;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// No segment leaves a disk before its remote copy is committed and readable.
public final class CopiedBeforeDropped {

  /// Batches, two indexes, producers and epochs.
  private static final int OBJECTS = 5;

  private CopiedBeforeDropped() {}

  /// A replica's local start offset has changed.
  public static void dropped(
      History history, CatalogModel catalog, String node, long before, long localStartOffset) {
    long copied = catalog.copiedBelow(history, before);
    if (copied < localStartOffset && !history.settings().tieringWasDisabled) {
      throw history.broken(
          CopiedBeforeDropped.class,
          node
              + " has nothing below "
              + localStartOffset
              + ", and no remote segment has "
              + copied);
    }
  }

  /// The segment has become live.
  public static void committed(History history, RemoteLogSegmentMetadata segment, Bucket bucket) {
    String id = segment.remoteLogSegmentId().id().toString();
    String folder =
        "%s%s/%s/%d/"
            .formatted(
                ObjectsMatchCatalog.SEGMENTS,
                history.id().topic(),
                history.id().topicId(),
                history.id().partition());
    long whole =
        bucket.below(folder).entrySet().stream()
            .filter(object -> object.getKey().contains(id) && object.getValue().whole())
            .count();
    if (whole < OBJECTS + (segment.isTxnIdxEmpty() ? 0 : 1)) {
      throw history.broken(
          CopiedBeforeDropped.class, "only " + whole + " objects are whole of " + segment);
    }
  }
}

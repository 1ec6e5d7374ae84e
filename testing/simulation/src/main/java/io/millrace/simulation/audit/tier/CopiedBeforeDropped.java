package io.millrace.simulation.audit.tier;

import io.millrace.simulation.bucket.Bucket;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// No segment leaves a disk before its remote copy is committed and readable.
public final class CopiedBeforeDropped {

  /// Batches, two indexes, producers and epochs.
  private static final int OBJECTS = 5;

  private CopiedBeforeDropped() {}

  /// A replica's first file begins at the offset.
  public static void dropped(
      History history, CatalogModel catalog, String node, long localStartOffset) {
    long copied = catalog.copiedBelow(history);
    if (copied < localStartOffset && !history.tieringWasDisabled()) {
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
    long whole =
        bucket.below(ObjectsMatchCatalog.SEGMENTS).entrySet().stream()
            .filter(object -> object.getKey().contains(id) && object.getValue().whole())
            .count();
    if (whole < OBJECTS + (segment.isTxnIdxEmpty() ? 0 : 1)) {
      throw history.broken(
          CopiedBeforeDropped.class, "only " + whole + " objects are whole of " + segment);
    }
  }
}

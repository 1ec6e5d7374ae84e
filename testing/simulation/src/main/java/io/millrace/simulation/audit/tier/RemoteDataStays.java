package io.millrace.simulation.audit.tier;

import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// Remote data at or above the log start is deleted only where another segment replaces it.
public final class RemoteDataStays {
  private RemoteDataStays() {}

  /// The catalog has discarded a live segment.
  public static void discarded(
      History history, CatalogModel catalog, RemoteLogSegmentMetadata segment) {
    if (catalog.copiedBelow(history, segment.startOffset()) <= segment.endOffset()
        && !history.settings().tieringWasDisabled) {
      throw history.broken(RemoteDataStays.class, "nothing replaces " + segment);
    }
  }

  /// An object of a live segment is gone. That discards a segment which the catalog has lost.
  public static void lost(
      History history, CatalogModel catalog, RemoteLogSegmentMetadata segment, String key) {
    if (!catalog.isForgotten(key)) {
      throw history.broken(RemoteDataStays.class, key + " is deleted while its segment is live");
    }
    catalog.remove(segment);
    if (!history.isRewound()) {
      discarded(history, catalog, segment);
    }
  }
}

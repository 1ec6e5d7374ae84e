package io.millrace.simulation.audit.tier;

import io.millrace.simulation.audit.InvariantBroken;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// Remote data at or above the log start is deleted only where another segment replaces it.
public final class RemoteDataStays {
  private RemoteDataStays() {}

  /// The catalog has discarded a live segment.
  public static void discarded(
      History history, CatalogModel catalog, RemoteLogSegmentMetadata segment) {
    if (catalog.copiedBelow(history) <= segment.endOffset() && !history.tieringWasDisabled()) {
      throw history.broken(RemoteDataStays.class, "nothing replaces " + segment);
    }
  }

  /// An object of a live segment is gone.
  public static InvariantBroken lost(History history, String key) {
    return history.broken(RemoteDataStays.class, key + " is deleted while its segment is live");
  }
}

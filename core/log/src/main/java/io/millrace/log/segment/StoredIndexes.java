package io.millrace.log.segment;

import java.io.IOException;

/// The indexes of a segment as they lie on disk, open to be read without the guard of its log.
///
/// @param size bytes of the segment's batches
/// @param complete false where they were made anew once, and end where batches could not be walked
public record StoredIndexes(OffsetIndex offsets, TimeIndex times, int size, boolean complete) {

  /// Whether their entries are in order, and there are as many as there should be. Reads them
  /// whole.
  public boolean areSound() throws IOException {
    return complete
        && offsets.plausibleEntries(Integer.MAX_VALUE, size) == offsets.file().entries()
        && times.isPlausible();
  }

  public void close() {
    offsets.file().close();
    times.file().close();
  }
}

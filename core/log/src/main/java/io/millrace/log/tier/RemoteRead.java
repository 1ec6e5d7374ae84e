package io.millrace.log.tier;

import io.millrace.log.segment.AbortedTransaction;
import io.millrace.runtime.FileSlice;
import java.util.List;

/// What remote storage has for a reader at this moment.
public sealed interface RemoteRead {

  /// Batches in the cache on disk.
  ///
  /// @param slice carries a reference to the file
  /// @param endOffset no batch of the slice begins at or above it
  /// @param aborted transactions that touch the slice and whose markers are remote, if asked for
  record Batches(FileSlice slice, long endOffset, List<AbortedTransaction> aborted)
      implements RemoteRead {}

  /// There are no batches to be had now.
  enum None implements RemoteRead {
    /// They are on their way. The partition's watchers are told when to ask again.
    LOADING,
    /// The store lacks them, or has them damaged. Another replica may have them.
    UNAVAILABLE,
    /// The first batch does not fit.
    FULL,
    /// The range has no such batch.
    EXHAUSTED
  }
}

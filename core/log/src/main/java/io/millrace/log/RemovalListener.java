package io.millrace.log;

import java.io.IOException;

/// Is called before a log removes records, under its guard. The trash implements it.
public interface RemovalListener {
  RemovalListener NONE = new RemovalListener() {};

  /// Must not use the disk: it runs on connection loops.
  default void beforeStartRaised(long offset, StartReason reason) {}

  /// The log start offset is about to be checkpointed.
  default void beforeStartStored() throws IOException {}

  /// Makes the effects of the other calls durable, if the log syncs before it acknowledges. Runs
  /// without the guard, before the removal itself can become durable. Blocks.
  default void sync() throws IOException {}

  /// The segments below the offset leave the disk. May be repeated.
  default void beforeDeletion(long endOffset) throws IOException {}

  /// Lets [#sync] cover a [#beforeRewrite] that may follow.
  default void announceRewrite(long endOffset) throws IOException {}

  /// Segments below the offset are replaced by compacted ones.
  default void beforeRewrite(long endOffset) throws IOException {}

  /// A follower appends batches from which its leader's compaction has removed this many records.
  ///
  /// @param endOffset after the last batch
  default void beforeOffsetsSkipped(long count, long endOffset) throws IOException {}

  /// The log loses its records from this offset on.
  default void beforeTruncation(long offset) throws IOException {}

  /// A truncation lacks the space to copy a segment that the log shares with a saved tail. Blocks.
  ///
  /// @return whether a tail was given up
  default boolean releaseTails() throws IOException {
    return false;
  }

  /// An append has found the disk full. Blocks.
  ///
  /// @return whether anything was deleted
  default boolean releaseSpace() throws IOException {
    return false;
  }

  /// Whether trimmed records must leave the disk, even if they are in the active segment.
  default boolean erasesTrimmed() throws IOException {
    return false;
  }

  /// The offset from which remote segments must stay; [Long#MAX_VALUE] for none.
  default long keepsRemoteFrom() {
    return Long.MAX_VALUE;
  }

  /// Whether compaction removes records that the topic kept before a recent change.
  default boolean isCompactionChanged() {
    return false;
  }
}

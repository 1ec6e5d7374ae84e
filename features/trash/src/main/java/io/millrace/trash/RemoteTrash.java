package io.millrace.trash;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/// The part of the trash that tiered storage implements. Thread-safe; no method blocks.
public interface RemoteTrash {
  /// The remote records around an offset.
  ///
  /// @param newestBelowMs the newest timestamp before it; [Long#MAX_VALUE] if unknown
  /// @param bytesFrom the bytes from it up to the local start
  record Split(long newestBelowMs, long bytesFrom) {}

  Split split(TopicIdPartition partition, long offset, long localStart);

  /// The age and size of the remote records in `[start, localStart)`, also of a deleted topic.
  CompletableFuture<FolderContents> contents(
      TopicIdPartition partition, long start, long localStart);

  /// An operator has restored or purged the item of a [TrashImport].
  void onResolved(TopicIdPartition partition, Uuid source);

  /// The offset from which the store lacks no record of `source` below `localStart`.
  CompletableFuture<Long> firstAvailable(TopicIdPartition source, LogExtent log, long localStart);

  /// Makes the records of `source` below `localStart` available to `target`, which does not exist
  /// yet. Fails if any are missing.
  CompletableFuture<Void> restore(
      TopicIdPartition source, TopicIdPartition target, LogExtent log, long localStart);
}

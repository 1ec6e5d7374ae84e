package io.millrace.trash.feature;

import io.millrace.runtime.EventLoop;
import io.millrace.spi.management.Deadlines;
import io.millrace.trash.FolderContents;
import io.millrace.trash.RemoteTrash;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Finds the partitions of a restore that lack remote segments, so that the others can return.
final class MissingRemoteRecords {
  private static final int CATALOG_TIMEOUT_MS = 5_000;

  private MissingRemoteRecords() {}

  /// A partition whose catalog or store does not respond counts as complete. Its restore fails if
  /// it is not.
  ///
  /// @return by partition, the offset after the last missing record
  static CompletableFuture<SortedMap<Integer, Long>> find(
      List<PartitionSource> partitions, @Nullable RemoteTrash store, EventLoop loop) {
    SortedMap<Integer, Long> starts = Collections.synchronizedSortedMap(new TreeMap<>());
    var checks =
        partitions.stream()
            .map(partition ->
                firstAvailable(partition, store, loop)
                    .thenAccept(start -> {
                      if (start > partition.start()) {
                        starts.put(partition.index(), start);
                      }
                    }))
            .toList();
    return TrashCalls.all(checks.stream()).thenApply(_ -> starts);
  }

  private static CompletableFuture<Long> firstAvailable(
      PartitionSource partition, @Nullable RemoteTrash store, EventLoop loop) {
    long localStart =
        partition.copies().stream()
            .mapToLong(
                it -> it.contents() instanceof FolderContents local ? local.firstOffset() : 0)
            .map(offset -> Math.min(offset, partition.end()))
            .max()
            .orElse(0);
    if (store == null
        || localStart <= partition.start()
        || !partition.copies().getFirst().topic().isTiered()) {
      return CompletableFuture.completedFuture(partition.start());
    }
    LogCopy copy = partition.copies().getFirst();
    var id = new TopicIdPartition(Uuid.fromString(copy.topicId()), copy.partition());
    return Deadlines.run(
            loop, CATALOG_TIMEOUT_MS, () -> store.firstAvailable(id, copy.extent(), localStart))
        .exceptionally(_ -> partition.start());
  }
}

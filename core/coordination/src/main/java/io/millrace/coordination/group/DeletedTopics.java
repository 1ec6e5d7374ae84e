package io.millrace.coordination.group;

import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard.DeletedTopic;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes what groups have committed for topics that are gone, in every shard.
///
/// A shard that is still loading is asked again until it has loaded. Kafka's service gives up
/// there: it logs an error for each such shard, and the offsets stay until they expire. A shard
/// that has moved to another node is not this one's business any more.
final class DeletedTopics {
  private static final Logger LOG = LoggerFactory.getLogger(DeletedTopics.class);

  private static final long RETRY_NANOS = 1_000_000_000L;

  private final CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime;
  private final EventLoop loop;
  volatile @Nullable BiConsumer<Uuid, List<ImportedOffset>> listener;
  private final Supplier<MetadataImage> newest;

  /// @param loop has the timer between two attempts
  /// @param newest the metadata as of now
  DeletedTopics(
      CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime,
      EventLoop loop,
      Supplier<MetadataImage> newest) {
    this.runtime = runtime;
    this.loop = loop;
    this.newest = newest;
  }

  /// Any thread; returns at once.
  void forget(List<DeletedTopic> deleted) {
    forget(deleted, ConcurrentHashMap.newKeySet());
  }

  private void forget(List<DeletedTopic> deleted, Set<GroupCoordinatorShard> done) {
    List<CompletableFuture<Void>> shards =
        runtime.scheduleWriteAllOperation(
            "on-topics-deleted",
            shard ->
                done.add(shard) ? cleanUp(shard, deleted) : new CoordinatorResult<>(List.of()));
    AtomicInteger loading = new AtomicInteger();
    Set<String> failures = ConcurrentHashMap.newKeySet();
    CompletableFuture<?>[] answered =
        shards.stream()
            .map(shard ->
                shard.handle((_, failure) -> {
                  switch (failure == null ? null : Errors.maybeUnwrapException(failure)) {
                    case null -> {}
                    case CoordinatorLoadInProgressException _ -> loading.incrementAndGet();
                    case NotCoordinatorException _ -> {}
                    case Throwable other -> failures.add(other.toString());
                  }
                  return null;
                }))
            .toArray(CompletableFuture[]::new);
    CompletableFuture.allOf(answered)
        .thenRun(() -> {
          if (!failures.isEmpty()) {
            LOG.warn(
                "Cannot delete the offsets of the deleted topics {}; they remain until they"
                    + " expire: {}",
                deleted,
                failures);
          }
          if (loading.get() > 0) {
            loop.schedule(RETRY_NANOS, () -> forget(stillDeleted(deleted), done));
          }
        });
  }

  /// Offsets that a transaction commits bear no topic id: those of a topic that was created again
  /// under the old name could not be told from the old ones.
  private List<DeletedTopic> stillDeleted(List<DeletedTopic> deleted) {
    return deleted.stream()
        .filter(topic -> newest.get().topics().getTopic(topic.name()) == null)
        .toList();
  }

  private CoordinatorResult<Void, CoordinatorRecord> cleanUp(
      GroupCoordinatorShard shard, List<DeletedTopic> deleted) {
    if (listener instanceof BiConsumer<Uuid, List<ImportedOffset>> trash) {
      var byTopic =
          ImportedOffset.ofAll(shard, Long.MAX_VALUE)
              .collect(Collectors.groupingBy(offset -> offset.partition().topic()));
      deleted.forEach(
          topic -> trash.accept(topic.id(), byTopic.getOrDefault(topic.name(), List.of())));
    }
    Set<Uuid> ids = new TreeSet<>(deleted.stream().map(DeletedTopic::id).toList());
    List<CoordinatorRecord> records = new ArrayList<>(shard.onTopicsDeleted(deleted).records());
    records.addAll(shard.maybeCleanupShareGroupState(ids).records());
    return new CoordinatorResult<>(records, false);
  }
}

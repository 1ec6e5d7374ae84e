package io.millrace.coordination.group;

import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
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
///
/// The deletion waits until the listener has saved the offsets, so that a power failure leaves them
/// in one of the two places.
final class DeletedTopics {
  private static final Logger LOG = LoggerFactory.getLogger(DeletedTopics.class);

  private static final long RETRY_NANOS = 1_000_000_000L;

  private record Waiting(List<DeletedTopic> deleted, CompletableFuture<Void> mayDelete) {}

  private final CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime;
  private final EventLoop loop;
  volatile @Nullable BiFunction<Uuid, List<ImportedOffset>, CompletableFuture<?>> listener;
  private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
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
    forget(deleted, ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet());
  }

  /// A new topic with a deleted one's name must not see its offsets, so their deletion stops
  /// waiting.
  void onImage() {
    for (Waiting it : waiting) {
      if (stillDeleted(it.deleted).size() < it.deleted.size()) {
        it.mayDelete.complete(null);
      }
    }
  }

  private void forget(
      List<DeletedTopic> deleted,
      Set<GroupCoordinatorShard> saved,
      Set<GroupCoordinatorShard> done) {
    var deletion = new Waiting(deleted, new CompletableFuture<>());
    waiting.add(deletion);
    var _ =
        deletion.mayDelete.thenRun(() -> {
          waiting.remove(deletion);
          delete(deleted, saved, done);
        });
    var _ =
        CompletableFuture.allOf(
                runtime
                    .scheduleReadAllOperation(
                        "save-deleted-offsets", (shard, _) -> save(shard, deleted, saved))
                    .stream()
                    .map(read -> read.thenCompose(saving -> saving))
                    .toArray(CompletableFuture<?>[]::new))
            .whenComplete((_, _) -> deletion.mayDelete.complete(null));
    onImage();
  }

  private void delete(
      List<DeletedTopic> deleted,
      Set<GroupCoordinatorShard> saved,
      Set<GroupCoordinatorShard> done) {
    List<CompletableFuture<Void>> shards =
        runtime.scheduleWriteAllOperation(
            "on-topics-deleted",
            shard -> {
              // The shard may have loaded only now.
              var _ = save(shard, deleted, saved);
              return done.add(shard) ? cleanUp(shard, deleted) : new CoordinatorResult<>(List.of());
            });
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
            loop.schedule(RETRY_NANOS, () -> forget(stillDeleted(deleted), saved, done));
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

  private CompletableFuture<Void> save(
      GroupCoordinatorShard shard, List<DeletedTopic> deleted, Set<GroupCoordinatorShard> saved) {
    var trash = listener;
    if (trash == null || !saved.add(shard)) {
      return CompletableFuture.completedFuture(null);
    }
    var byTopic =
        ImportedOffset.ofAll(shard, Long.MAX_VALUE)
            .collect(Collectors.groupingBy(offset -> offset.partition().topic()));
    return CompletableFuture.allOf(
        deleted.stream()
            .map(topic -> trash.apply(topic.id(), byTopic.getOrDefault(topic.name(), List.of())))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CoordinatorResult<Void, CoordinatorRecord> cleanUp(
      GroupCoordinatorShard shard, List<DeletedTopic> deleted) {
    Set<Uuid> ids = new TreeSet<>(deleted.stream().map(DeletedTopic::id).toList());
    List<CoordinatorRecord> records = new ArrayList<>(shard.onTopicsDeleted(deleted).records());
    records.addAll(shard.maybeCleanupShareGroupState(ids).records());
    return new CoordinatorResult<>(records, false);
  }
}

package io.millrace.coordination.transaction;

import io.millrace.coordination.shard.ShardHosting;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Faults;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.Timer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.common.runtime.CoordinatorOperationExceptionHelper;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime.CoordinatorWriteOperation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs reads and writes on the transaction shards, and completes the transactions that a write has
/// decided: it sends their markers, and then writes their final state. Any thread.
///
/// No client waits for the final state, so it is deferred, and shares a replicated write with the
/// id's next record. The producer cannot begin another transaction before that write is committed.
/// So a coordinator that takes over in between only repeats markers that end nothing.
final class TransactionOperations {

  private static final Logger LOG = LoggerFactory.getLogger(TransactionCoordinator.class);
  private static final long RETRY_NANOS = 100_000_000L;
  private static final long RESUME_NANOS = 1_000_000_000L;

  /// The longest deferral of a final state. A busy producer begins its next transaction sooner.
  private static final long DEFERRAL_NANOS = 100_000_000L;

  private record Deferred(Ending ending, Timer deadline) {}

  private final CoordinatorRuntime<TransactionShard, CoordinatorRecord> runtime;
  private final ShardHosting hosting;
  private final TransactionCounters counters;
  private final EventLoop loop;

  /// Each sends the markers of the shards on its loop.
  private final Map<EventLoop, MarkerSender> senders = new LinkedHashMap<>();

  /// Shards that are about to be looked through; on [#loop].
  private final Set<TopicPartition> resuming = new HashSet<>();

  /// By transactional id. Only its shard's loop changes an entry.
  private final Map<String, Deferred> deferred = new ConcurrentHashMap<>();

  private volatile RestorableTopics restorable = RestorableTopics.NONE;
  private volatile boolean serving;

  TransactionOperations(
      CoordinatorRuntime<TransactionShard, CoordinatorRecord> runtime,
      ShardHosting hosting,
      TransactionCounters counters,
      List<EventLoop> shardLoops,
      BiFunction<EventLoop, Consumer<Ending>, MarkerSender> newSender) {
    this.runtime = runtime;
    this.hosting = hosting;
    this.counters = counters;
    this.loop = shardLoops.getFirst();
    shardLoops.forEach(each -> senders.put(each, newSender.apply(each, this::onTold)));
  }

  void protect(RestorableTopics topics) {
    restorable = topics;
  }

  boolean isServing() {
    return serving;
  }

  void setServing(boolean serving) {
    this.serving = serving;
  }

  /// Schedules an operation behind the id's deferred completion, if there is one. One step of the
  /// shard's loop queues both, so their records get into one batch.
  <T> CompletableFuture<T> afterCompletion(
      String transactionalId, Supplier<CompletableFuture<T>> operation) {
    if (!(deferred.get(transactionalId) instanceof Deferred waiting)) {
      return operation.get();
    }
    return CompletableFuture.supplyAsync(
            () -> {
              endDeferral(transactionalId);
              return operation.get();
            },
            hosting.loopOf(waiting.ending.shard()))
        .thenCompose(Function.identity());
  }

  <T> CompletableFuture<T> decide(
      String name,
      TopicPartition shard,
      CoordinatorWriteOperation<TransactionShard, Decision<T>, CoordinatorRecord> operation,
      BiFunction<Errors, String, T> refusal) {
    if (!serving) {
      return CompletableFuture.completedFuture(refusal.apply(Errors.COORDINATOR_NOT_AVAILABLE, ""));
    }
    return runtime
        .scheduleWriteOperation(name, shard, operation)
        .handle((decision, failure) -> {
          if (failure != null) {
            // A failed write may still be committed. A `resume` writes nothing, but fails together
            // with the batch of other operations that it waits for.
            loop.execute(() -> {
              // Kafka's runtime has caught it, but a violated invariant must stop the node.
              Faults.contain(failure);
              resumeLater(shard);
            });
            return CoordinatorOperationExceptionHelper.handleOperationException(
                name, shard, failure, refusal, LOG);
          }
          if (decision.answer() == Errors.INVALID_TXN_STATE
              || (decision.answer() instanceof ProducerIdentity identity
                  && identity.error() == Errors.INVALID_TXN_STATE)) {
            counters.onStateError();
          }
          if (!decision.endings().isEmpty()) {
            withMarkers(shard, markers -> decision.endings().forEach(markers::tell));
          }
          return decision.answer();
        });
  }

  /// Tells the partitions of everything that was decided, by this coordinator or one before.
  /// Answered once all that was written is committed: else somebody might hear of what is lost yet.
  void resume(TopicPartition shard) {
    decide("resume", shard, TransactionShard::resume, (error, _) -> error);
  }

  private void resumeLater(TopicPartition shard) {
    if (serving && hosting.leaderEpoch(shard) >= 0 && resuming.add(shard)) {
      loop.schedule(
          RESUME_NANOS,
          () -> {
            resuming.remove(shard);
            resume(shard);
          });
    }
  }

  private MarkerSender markersOf(TopicPartition shard) {
    return Invariant.present(senders.get(hosting.loopOf(shard)), "a marker sender");
  }

  void withMarkers(TopicPartition shard, Consumer<MarkerSender> step) {
    hosting.loopOf(shard).execute(() -> step.accept(markersOf(shard)));
  }

  List<Uuid> deletedTopics(Transaction transaction) {
    return restorable.deletedSince(
        transaction.partitions(), transaction.metadataOffset(), transaction.startMs());
  }

  /// All partitions that still exist have their markers. On the shard's loop.
  private void onTold(Ending ending) {
    Transaction ended = ending.transaction();
    if (ended.isCommitted()) {
      counters.onCommitted(hosting.time().milliseconds() - ended.updatedMs());
    }
    List<Uuid> deleted = ended.isCommitted() ? deletedTopics(ended) : List.of();
    if (deleted.isEmpty()) {
      deferCompletion(ending);
    } else {
      restorable
          .recordCommit(ended.producerId(), deleted)
          .thenRunAsync(() -> retryCompletion(ending), hosting.loopOf(ending.shard()));
    }
  }

  private void deferCompletion(Ending ending) {
    String id = ending.transactionalId();
    Timer deadline = hosting.loopOf(ending.shard()).schedule(DEFERRAL_NANOS, () -> endDeferral(id));
    if (deferred.put(id, new Deferred(ending, deadline)) instanceof Deferred ofFormerEpoch) {
      ofFormerEpoch.deadline.cancel();
    }
  }

  private void endDeferral(String transactionalId) {
    if (deferred.remove(transactionalId) instanceof Deferred waiting) {
      waiting.deadline.cancel();
      if (isPending(waiting.ending)) {
        complete(waiting.ending);
      }
    }
  }

  private boolean isPending(Ending ending) {
    return serving && markersOf(ending.shard()).isPending(ending);
  }

  /// All partitions know how it ended. On the shard's loop.
  private void complete(Ending ending) {
    decide("complete", ending.shard(), shard -> shard.complete(ending), (error, _) -> error)
        .thenAccept(error -> {
          if (error == Errors.NONE) {
            withMarkers(ending.shard(), markers -> markers.forget(ending));
          } else {
            hosting.loopOf(ending.shard()).schedule(RETRY_NANOS, () -> retryCompletion(ending));
          }
        });
  }

  /// Even after NOT_COORDINATOR, which a full disk causes while the shard stays here.
  private void retryCompletion(Ending ending) {
    if (isPending(ending)) {
      complete(ending);
    }
  }

  interface Read<T> {
    T from(TransactionShard shard, long committedOffset);
  }

  <T> CompletableFuture<T> read(
      String name, TopicPartition shard, Read<T> read, Function<Errors, T> refusal) {
    if (!serving) {
      return CompletableFuture.completedFuture(refusal.apply(Errors.COORDINATOR_NOT_AVAILABLE));
    }
    return runtime
        .scheduleReadOperation(name, shard, read::from)
        .exceptionally(failure ->
            CoordinatorOperationExceptionHelper.handleOperationException(
                name, shard, failure, (error, _) -> refusal.apply(error), LOG));
  }

  <T> CompletableFuture<List<T>> readAll(String name, Read<List<T>> read) {
    if (!serving) {
      return CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception());
    }
    List<CompletableFuture<List<T>>> parts = runtime.scheduleReadAllOperation(name, read::from);
    return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
        .thenApply(_ -> parts.stream().flatMap(part -> part.resultNow().stream()).toList());
  }
}
